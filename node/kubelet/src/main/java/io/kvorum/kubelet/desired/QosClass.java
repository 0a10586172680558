package io.kvorum.kubelet.desired;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.Optional;
import java.util.stream.Stream;

/** A pod's QoS class, which ranks it when memory runs out. */
public enum QosClass {
    GUARANTEED("Guaranteed"),
    BURSTABLE("Burstable"),
    BEST_EFFORT("BestEffort");

    /** The priority of the class system-node-critical. */
    private static final int NODE_CRITICAL_PRIORITY = 2_000_001_000;

    private final String text;

    QosClass(String text) {
        this.text = text;
    }

    /** The value of {@code status.qosClass}. */
    public String text() {
        return text;
    }

    /** The class that the pod was created with, which a resize does not change. */
    public static QosClass of(Pod pod) {
        return Optional.ofNullable(pod.getStatus())
                .map(PodStatus::getQosClass)
                .flatMap(text -> Stream.of(values())
                        .filter(each -> each.text.equals(text))
                        .findFirst())
                .orElseGet(() -> byResources(pod));
    }

    /** Computed from the pod-level resources if there are any, otherwise from the containers. */
    private static QosClass byResources(Pod pod) {
        ResourceAmounts whole = ResourceAmounts.of(pod.getSpec().getResources());
        if (whole.isSet()) {
            return whole.isGuaranteed() ? GUARANTEED : BURSTABLE;
        }
        boolean anything = containers(pod)
                .anyMatch(container -> ResourceAmounts.of(container).isSet());
        if (!anything) {
            return BEST_EFFORT;
        }
        boolean guaranteed = containers(pod)
                .allMatch(container -> ResourceAmounts.of(container).isGuaranteed());
        return guaranteed ? GUARANTEED : BURSTABLE;
    }

    /**
     * Returns the name of the cgroup that contains the pods of this class. The Guaranteed cgroup also contains the cgroups of the other
     * two classes.
     */
    public String cgroup() {
        return switch (this) {
            case GUARANTEED -> "/kubepods";
            case BURSTABLE -> "/kubepods/burstable";
            case BEST_EFFORT -> "/kubepods/besteffort";
        };
    }

    /** The name of the pod's cgroup, the parent of its containers' cgroups. */
    public String cgroup(String podUid) {
        return cgroup() + "/pod" + podUid;
    }

    /** The OOM score adjustment of a container that requests this share of the host's memory. */
    public static int oomScoreAdjustment(Pod pod, long memoryRequestBytes, long machineBytes) {
        QosClass ranked = isNodeCritical(pod) ? GUARANTEED : of(pod);
        return ranked.oomScoreAdjustment(memoryRequestBytes, machineBytes);
    }

    int oomScoreAdjustment(long memoryRequestBytes, long machineBytes) {
        return switch (this) {
            case GUARANTEED -> -997;
            case BEST_EFFORT -> 1000;
            case BURSTABLE -> {
                long share = machineBytes == 0 ? 0 : 1000 * memoryRequestBytes / machineBytes;
                yield (int) Math.clamp(1000 - share, 3L, 999L);
            }
        };
    }

    private static boolean isNodeCritical(Pod pod) {
        Integer priority = pod.getSpec().getPriority();
        return "system-node-critical".equals(pod.getSpec().getPriorityClassName())
                || (priority != null && priority >= NODE_CRITICAL_PRIORITY);
    }

    private static Stream<Container> containers(Pod pod) {
        return Stream.concat(pod.getSpec().getInitContainers().stream(), pod.getSpec().getContainers().stream());
    }
}
