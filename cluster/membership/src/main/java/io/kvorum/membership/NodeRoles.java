package io.kvorum.membership;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Labels this server's Node with its roles and annotates it with its etcd member, as K3s does. The kubelet must not be able to promote
 * its own node, so the server does this on a virtual thread as soon as the Node exists.
 */
public final class NodeRoles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRoles.class);
    static final String ADDRESS_ANNOTATION = "etcd.k3s.cattle.io/node-address";
    private static final String CONTROL_PLANE = "node-role.kubernetes.io/control-plane";
    private static final String ETCD = "node-role.kubernetes.io/etcd";
    private static final Duration RETRY = Duration.ofMillis(500);

    private final KubernetesClient client;
    private final String nodeName;
    private final Map<String, String> etcdAnnotations;
    private final CountDownLatch closing = new CountDownLatch(1);

    /** @param etcdAnnotations describe the server's etcd member; empty for none */
    public NodeRoles(KubernetesClient client, String nodeName, Map<String, String> etcdAnnotations) {
        this.client = client;
        this.nodeName = nodeName;
        this.etcdAnnotations = new TreeMap<>(etcdAnnotations);
        Thread.ofVirtual().name("node-roles").start(this::run);
    }

    private void run() {
        try {
            while (!isLabelled() && !closing.await(RETRY.toMillis(), TimeUnit.MILLISECONDS)) {
                label();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isLabelled() {
        try {
            Node node = client.nodes().withName(nodeName).get();
            return node != null && hasRoles(node.getMetadata());
        } catch (KubernetesClientException e) {
            LOG.atDebug().setCause(e).log("cannot read the node yet");
            return false;
        }
    }

    private boolean hasRoles(ObjectMeta node) {
        Map<String, String> labels = node.getLabels() == null ? Map.of() : node.getLabels();
        Map<String, String> annotations = node.getAnnotations() == null ? Map.of() : node.getAnnotations();
        boolean isEtcdRight = etcdAnnotations.isEmpty()
                ? !labels.containsKey(ETCD) && !annotations.containsKey(MemberRemoval.MEMBER_ANNOTATION)
                : "true".equals(labels.get(ETCD)) && annotations.entrySet().containsAll(etcdAnnotations.entrySet());
        return isEtcdRight && "true".equals(labels.get(CONTROL_PLANE));
    }

    private void label() {
        try {
            if (client.nodes().withName(nodeName).get() != null) {
                client.nodes().withName(nodeName).edit(this::withRoles);
            }
        } catch (KubernetesClientException e) {
            LOG.atDebug().setCause(e).log("cannot label the node yet");
        }
    }

    private Node withRoles(Node node) {
        var builder = new NodeBuilder(node).editMetadata().addToLabels(CONTROL_PLANE, "true");
        if (etcdAnnotations.isEmpty()) {
            builder.removeFromLabels(ETCD);
            builder.removeFromAnnotations(MemberRemoval.MEMBER_ANNOTATION);
            builder.removeFromAnnotations(ADDRESS_ANNOTATION);
        } else {
            builder.addToLabels(ETCD, "true").addToAnnotations(etcdAnnotations);
        }
        // left by a previous member on this node, if any
        builder.removeFromAnnotations(MemberRemoval.REMOVE_ANNOTATION);
        builder.removeFromAnnotations(MemberRemoval.REMOVED_ANNOTATION);
        return builder.endMetadata().build();
    }

    @Override
    public void close() {
        closing.countDown();
    }
}
