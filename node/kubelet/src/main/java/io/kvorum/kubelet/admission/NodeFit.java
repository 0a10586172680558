package io.kvorum.kubelet.admission;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.kvorum.client.objects.NodeSelectors;
import io.kvorum.client.objects.Tolerations;
import io.kvorum.kubelet.desired.QosClass;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Repeats the scheduler's checks on the node, for pods that bypassed the scheduler or raced with others. Pure. */
public final class NodeFit {
    private static final int CRITICAL_PRIORITY = 2_000_000_000;
    private static final String OS_LABEL = "kubernetes.io/os";
    private static final String MEMORY_PRESSURE = "MemoryPressure";
    private static final List<String> PRESSURES = List.of(MEMORY_PRESSURE, "DiskPressure", "PIDPressure");

    /** Checked in this order, before all other resources. */
    private static final List<String> STANDARD_RESOURCES =
            List.of(PodDemand.PODS, PodDemand.CPU, PodDemand.MEMORY, "ephemeral-storage");

    private final Pod pod;
    private final Node node;
    private final NodeStatus status;
    private final PodDemand demand;
    private final PodDemand used;

    /** @param used the demand of the pods that the node has admitted and that have not terminated */
    public NodeFit(Pod pod, Node node, PodDemand used) {
        this.pod = pod;
        this.node = node;
        this.status = Objects.requireNonNullElseGet(node.getStatus(), NodeStatus::new);
        this.demand = PodDemand.of(pod);
        this.used = used;
    }

    /** Returns true for a critical pod. Critical pods are admitted under node pressure, and may preempt other pods. */
    public static boolean isCritical(Pod pod) {
        return priority(pod) >= CRITICAL_PRIORITY;
    }

    static int priority(Pod pod) {
        return Objects.requireNonNullElse(pod.getSpec().getPriority(), 0);
    }

    /** Returns the reason to reject the pod; empty if the pod fits. */
    public Optional<Rejection> rejection() {
        return (isCritical(pod) ? Optional.<Rejection>empty() : pressure())
                .or(this::resources)
                .or(this::affinity)
                .or(this::ports)
                .or(this::taints)
                .or(this::operatingSystem);
    }

    private Optional<Rejection> pressure() {
        List<String> present = status.getConditions().stream()
                .filter(condition -> PRESSURES.contains(condition.getType()) && "True".equals(condition.getStatus()))
                .map(NodeCondition::getType)
                .toList();
        if (present.isEmpty() || (present.equals(List.of(MEMORY_PRESSURE)) && toleratesMemoryPressure())) {
            return Optional.empty();
        }
        return Optional.of(
                new Rejection("Evicted", "The node had condition: [%s]. ".formatted(String.join(" ", present))));
    }

    private boolean toleratesMemoryPressure() {
        return QosClass.of(pod) != QosClass.BEST_EFFORT
                || tolerates(new Taint("NoSchedule", "node.kubernetes.io/memory-pressure", null, null));
    }

    private Optional<Rejection> resources() {
        Map<String, Long> allocatable = PodDemand.amounts(status.getAllocatable());
        return Stream.concat(STANDARD_RESOURCES.stream(), demand.requests().keySet().stream())
                // An extended resource that the node does not list may be a cluster-level or DRA resource.
                .filter(name -> allocatable.containsKey(name) || name.startsWith("hugepages-"))
                .flatMap(name -> shortage(name, allocatable.getOrDefault(name, 0L)).stream())
                .findFirst();
    }

    private Optional<Rejection> shortage(String resource, long capacity) {
        long requested = demand.request(resource);
        return requested == 0 || requested <= capacity - used.request(resource)
                ? Optional.empty()
                : Optional.of(new Rejection(
                        "OutOf" + resource, shortageMessage(resource, requested, used.request(resource), capacity)));
    }

    public static String shortageMessage(String resource, long requested, long used, long capacity) {
        return "Node didn't have enough resource: %s, requested: %d, used: %d, capacity: %d"
                .formatted(resource, requested, used, capacity);
    }

    private Optional<Rejection> affinity() {
        boolean hasLabels = node.getMetadata()
                .getLabels()
                .entrySet()
                .containsAll(pod.getSpec().getNodeSelector().entrySet());
        boolean hasAffinity = Optional.ofNullable(pod.getSpec().getAffinity())
                .map(Affinity::getNodeAffinity)
                .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution)
                .map(selector -> NodeSelectors.matches(selector, node))
                .orElse(true);
        return predicate(hasLabels && hasAffinity, "NodeAffinity", "node(s) didn't match Pod's node affinity/selector");
    }

    private Optional<Rejection> ports() {
        boolean areFree =
                demand.ports().stream().noneMatch(port -> used.ports().stream().anyMatch(port::conflictsWith));
        return predicate(areFree, "NodePorts", "node(s) didn't have free ports for the requested pod ports");
    }

    private Optional<Rejection> taints() {
        boolean areTolerated = node.getSpec() == null
                || node.getSpec().getTaints().stream()
                        .filter(taint -> "NoExecute".equals(taint.getEffect()))
                        .allMatch(this::tolerates);
        return predicate(areTolerated, "TaintToleration", "node(s) had taints that the pod didn't tolerate");
    }

    private boolean tolerates(Taint taint) {
        return Tolerations.tolerate(pod.getSpec().getTolerations(), taint);
    }

    private Optional<Rejection> operatingSystem() {
        return pod.getMetadata().getLabels().getOrDefault(OS_LABEL, "linux").equals("linux")
                ? Optional.empty()
                : Optional.of(new Rejection(
                        "PodOSSelectorNodeLabelDoesNotMatch",
                        "Failed to admit pod as the `" + OS_LABEL + "` label doesn't match node label"));
    }

    private static Optional<Rejection> predicate(boolean holds, String name, String message) {
        return holds
                ? Optional.empty()
                : Optional.of(new Rejection(name, "Predicate %s failed: %s".formatted(name, message)));
    }
}
