package io.kvorum.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.model.IpFamily;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the pod CIDRs of nodes that have none, and reports exhaustion. One thread per node. */
public final class NodeIpam {
    private static final Logger LOG = LoggerFactory.getLogger(NodeIpam.class);

    /** The interval at which CIDR exhaustion is reported again. It is shorter than the lifetime of an event. */
    private static final Duration REPEAT_REPORT = Duration.ofMinutes(30);

    private final PodCidrs cidrs;
    private final Informer<Node> nodes;
    private final EventRecorder events;
    private final Map<String, Long> reportedNanos = new ConcurrentHashMap<>();

    public NodeIpam(ControllerContext context, PodCidrs cidrs) {
        this.cidrs = cidrs;
        this.events = context.events();
        this.nodes = context.informers().of(Node.class).onChange((_, after) -> {
            if (after != null) {
                occupy(after);
            }
        });
    }

    private void occupy(Node node) {
        if (node.getSpec() != null) {
            cidrs.occupy(node.getMetadata().getName(), node.getSpec().getPodCIDRs());
        }
    }

    /** Returns the pod CIDRs to write to the node; empty if the node needs no CIDR or no CIDR is free. */
    public List<String> missingOn(Node node) {
        String name = node.getMetadata().getName();
        occupy(node); // forget() may have raced with a new node of the same name
        boolean hasCidr = node.getSpec() != null && node.getSpec().getPodCIDR() != null;
        if (hasCidr || node.getMetadata().getDeletionTimestamp() != null) {
            reportedNanos.remove(name);
            boolean isDualStack =
                    IpFamily.allOf(NodeClaims.addresses(node, "InternalIP")).size() == 2;
            return hasCidr && isDualStack ? cidrs.addFamily(name, node.getSpec().getPodCIDRs()) : List.of();
        }
        List<String> allocated = cidrs.allocate(name);
        if (allocated.isEmpty()) {
            allocated = cidrs.reclaimAndAllocate(name, nodes.all());
        }
        if (allocated.isEmpty()) {
            reportExhaustion(node);
        }
        return allocated;
    }

    private void reportExhaustion(Node node) {
        String name = node.getMetadata().getName();
        Long last = reportedNanos.get(name);
        if (last == null || System.nanoTime() - last > REPEAT_REPORT.toNanos()) {
            reportedNanos.put(name, System.nanoTime());
            events.normal(node, "CIDRNotAvailable", "Node " + name + " status is now: CIDRNotAvailable");
            LOG.atWarn()
                    .addKeyValue("node", name)
                    .log("no free pod CIDR is left; widen --cluster-cidr or shrink the node mask");
        }
    }

    /** Frees the CIDRs of a deleted node. */
    public void forget(String node) {
        cidrs.release(node);
        reportedNanos.remove(node);
    }
}
