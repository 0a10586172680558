package io.kvorum.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeConditionBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.InformerScope;
import io.kvorum.client.objects.HostOutage;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Monitors node heartbeats. It uses a monotonic clock and counts only from its own start, so that neither a clock jump nor a restart
 * marks a node as unreachable. Reads nodes, their leases and pods; writes the conditions of unresponsive nodes, taints, pod CIDRs, and
 * the readiness of their pods. A confirmed {@link HostOutage} ends the grace period early.
 */
public final class NodeLifecycleController extends KeyedController {

    private static final double MAX_DOWN = 0.55;
    private static final String LEASES = "kube-node-lease";
    private static final List<String> CONDITIONS = List.of("Ready", "MemoryPressure", "DiskPressure", "PIDPressure");

    /** The last heartbeat and when it was observed. */
    private record Sign(String lease, String heartbeat, long atNanos) {}

    private final ControllerContext context;
    private final Duration grace;
    /** The interval between node checks, short enough not to double a short grace period. */
    private final Duration period;

    private final Informer<Node> nodes;
    private final Informer<Lease> leases;
    private final @Nullable NodeIpam ipam;
    private final DataHolds holds;
    private final Map<String, Sign> signs = new ConcurrentHashMap<>();
    private final Set<String> registered = ConcurrentHashMap.newKeySet();
    private final Set<String> notReady = ConcurrentHashMap.newKeySet();

    /** @param ipam null if nodes get no pod CIDRs */
    public NodeLifecycleController(
            ControllerContext context,
            @Nullable NodeIpam ipam,
            DataHolds holds,
            Duration grace,
            Duration longestPeriod) {
        super("nodelifecycle", 4);
        this.ipam = ipam;
        this.holds = holds;
        this.context = context;
        this.grace = grace;
        this.period = grace.dividedBy(4).compareTo(longestPeriod) < 0 ? grace.dividedBy(4) : longestPeriod;
        this.nodes = context.informers().of(Node.class);
        this.leases = context.informers().of(Lease.class, InformerScope.namespace(LEASES));

        nodes.onChange((before, after) -> {
            count(newest(before, after).getMetadata().getName(), after);
            if (before == null
                    || after == null
                    || isNews(before, after)
                    || !NodeClaims.addresses(before).equals(NodeClaims.addresses(after))) {
                enqueue(ObjectKey.of(newest(before, after)));
            }
        });
    }

    private void count(String name, @Nullable Node node) {
        boolean wasDisrupted = isDisrupted(notReady.size(), registered.size());
        if (node == null || NodeState.isMissingSinceRestore(node)) {
            registered.remove(name);
            notReady.remove(name);
        } else if (NodeState.isReady(node)) {
            registered.add(name);
            notReady.remove(name);
        } else {
            registered.add(name);
            notReady.add(name);
        }
        if (wasDisrupted != isDisrupted(notReady.size(), registered.size())) {
            notReady.forEach(each -> enqueue(ObjectKey.ofCluster(each)));
        }
    }

    private static boolean isNews(Node before, Node after) {
        return !NodeTaints.ready(before).equals(NodeTaints.ready(after))
                || !Objects.equals(before.getSpec(), after.getSpec())
                || HostOutage.isConfirmed(before) != HostOutage.isConfirmed(after)
                || !states(before).equals(states(after));
    }

    private static List<String> states(Node node) {
        return node.getStatus() == null
                ? List.of()
                : node.getStatus().getConditions().stream()
                        .map(condition -> condition.getType() + condition.getStatus())
                        .toList();
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<Node> found = nodes.find(key);
        if (found.isEmpty()) {
            signs.remove(key.name());
            if (ipam != null) {
                ipam.forget(key.name());
            }
            return Result.done();
        }
        Node node = found.get();
        if (!signs.containsKey(key.name())) {
            String message = "Node %s event: Registered Node %s in Controller".formatted(key.name(), key.name());
            context.events().normal(node, "RegisteredNode", message);
        }
        if (isSilent(node) || HostOutage.isConfirmed(node)) {
            node = markUnknown(node).orElse(node);
        }
        boolean isUp = "True".equals(NodeTaints.ready(node));
        writeSpec(node, !isUp && mayEvict(node));
        if (!isUp) {
            markPodsNotReady(node);
        }
        return Result.again(period);
    }

    /** Nodes that fail together expire up to one period apart, so those that are about to expire count against a new eviction. */
    private boolean mayEvict(Node node) {
        if (NodeState.isMissingSinceRestore(node) || isDisrupted(notReady.size(), registered.size())) {
            return false;
        }
        return NodeTaints.isEvicting(node) || !isDisrupted(countFailing(node), registered.size());
    }

    private int countFailing(Node failed) {
        return (int) registered.stream()
                .filter(name ->
                        name.equals(failed.getMetadata().getName()) || notReady.contains(name) || isAboutToExpire(name))
                .count();
    }

    private boolean isAboutToExpire(String name) {
        @Nullable Sign last = signs.get(name);
        return last != null
                && System.nanoTime() - last.atNanos > grace.minus(period).toNanos();
    }

    private boolean isSilent(Node node) {
        String name = node.getMetadata().getName();
        String lease = leases.find(new ObjectKey(LEASES, name))
                .filter(found -> found.getSpec() != null && found.getSpec().getRenewTime() != null)
                .map(found -> found.getSpec().getRenewTime().toString())
                .orElse("");
        String heartbeat = NodeTaints.condition(node, "Ready")
                .filter(ready -> !"Unknown".equals(ready.getStatus()))
                .map(ready -> OptionalFields.or(ready.getLastHeartbeatTime(), ""))
                .orElse("");
        @Nullable Sign last = signs.get(name);
        if (last == null || isNewer(lease, last.lease) || isNewer(heartbeat, last.heartbeat)) {
            signs.put(name, new Sign(lease, heartbeat, System.nanoTime()));
            return false;
        }
        return System.nanoTime() - last.atNanos > grace.toNanos();
    }

    private static boolean isNewer(String seen, String known) {
        return !seen.isEmpty() && !seen.equals(known);
    }

    private Optional<Node> markUnknown(Node node) {
        if (CONDITIONS.stream()
                .allMatch(type -> NodeTaints.condition(node, type)
                        .filter(known -> "Unknown".equals(known.getStatus()))
                        .isPresent())) {
            return Optional.of(node);
        }
        context.events()
                .normal(node, "NodeNotReady", "Node " + node.getMetadata().getName() + " status is now: NodeNotReady");
        return context.api().changeStatus(Node.class, ObjectKey.of(node), live -> {
            if (!HostOutage.heartbeat(live).equals(HostOutage.heartbeat(node))) {
                return live; // The kubelet has reported meanwhile.
            }
            List<NodeCondition> conditions = new ArrayList<>(
                    live.getStatus() == null ? List.of() : live.getStatus().getConditions());
            for (String type : CONDITIONS) {
                Optional<NodeCondition> known = NodeTaints.condition(live, type);
                conditions.removeIf(condition -> type.equals(condition.getType()));
                conditions.add(unknown(type, known));
            }
            return new NodeBuilder(live)
                    .editOrNewStatus()
                    .withConditions(conditions)
                    .endStatus()
                    .build();
        });
    }

    private NodeCondition unknown(String type, Optional<NodeCondition> known) {
        if (known.isPresent() && "Unknown".equals(known.get().getStatus())) {
            return known.get();
        }
        String now = OptionalFields.now(context.clock());
        return new NodeConditionBuilder()
                .withType(type)
                .withStatus("Unknown")
                .withReason(known.isPresent() ? "NodeStatusUnknown" : "NodeStatusNeverUpdated")
                .withMessage(
                        known.isPresent()
                                ? "Kubelet stopped posting node status."
                                : "Kubelet never posted node status.")
                .withLastHeartbeatTime(
                        known.map(NodeCondition::getLastHeartbeatTime).orElse(now))
                .withLastTransitionTime(now)
                .build();
    }

    /**
     * Returns true if so many nodes are unreachable that no pods should be evicted: the cause is probably the control plane or the
     * network, and the remaining nodes could not take the load. Above 50 nodes, upstream only slows eviction to one node per 100
     * seconds.
     */
    static boolean isDisrupted(int down, int nodes) {
        return down >= nodes || (down > 2 && down >= MAX_DOWN * nodes);
    }

    /** Writes taints and pod CIDRs together, because a new node needs both. A conflict is thrown, and the node is reconciled again. */
    private void writeSpec(Node node, boolean mayEvict) {
        List<String> cidrs = ipam == null ? List.of() : ipam.missingOn(node);
        List<Taint> taints = NodeTaints.wanted(node, mayEvict, OptionalFields.now(context.clock()));
        boolean hasTaints = same(taints, NodeTaints.present(node));
        if (cidrs.isEmpty() && hasTaints) {
            return;
        }
        ObjectNode patch = Json.object();
        ObjectNode spec = patch.putObject("spec");
        if (!cidrs.isEmpty()) {
            if (!NodeClaims.podCidrs(node).isEmpty()) {
                patch.withObject("/metadata/annotations").put("kvorum.io/added-pod-cidr", cidrs.getLast());
            }
            spec.put("podCIDR", cidrs.getFirst());
            cidrs.forEach(spec.putArray("podCIDRs")::add);
        }
        if (!hasTaints) {
            patch.putObject("metadata")
                    .put("resourceVersion", node.getMetadata().getResourceVersion());
            spec.set(
                    "taints",
                    taints.isEmpty()
                            ? null
                            : Json.array().addAll(taints.stream().map(Json::of).toList()));
        }
        context.api().mergePatchAt(ApiResource.of(Node.class).path(ObjectKey.of(node)), patch.toString());
    }

    private static boolean same(List<Taint> one, List<Taint> other) {
        return one.size() == other.size() && one.containsAll(other) && other.containsAll(one);
    }

    private void markPodsNotReady(Node node) {
        context.pods().onNode(node.getMetadata().getName()).stream()
                .filter(PodState::isReady)
                .forEach(pod -> markNotReady(pod, node));
    }

    private void markNotReady(Pod pod, Node node) {
        context.api()
                .changeStatus(
                        Pod.class,
                        ObjectKey.of(pod),
                        live -> new PodBuilder(live)
                                .editOrNewStatus()
                                .removeMatchingFromConditions(condition -> "Ready".equals(condition.getType()))
                                .addToConditions(new PodConditionBuilder()
                                        .withType("Ready")
                                        .withStatus("False")
                                        .withLastTransitionTime(OptionalFields.now(context.clock()))
                                        .build())
                                .endStatus()
                                .build());
        context.events().warning(pod, "NodeNotReady", "Node is not ready");
        holds.explain(pod, node).ifPresent(message -> context.events().warning(pod, "WaitingForNode", message));
    }
}
