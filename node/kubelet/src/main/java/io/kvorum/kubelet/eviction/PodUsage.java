package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.kvorum.kubelet.config.EvictionSignal;
import java.math.RoundingMode;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A pod's usage and request of a resource that is under pressure. */
record PodUsage(Pod pod, long used, long requested) {
    private static final int CRITICAL = 2_000_000_000;

    /** The eviction order: pods above their request first, then lower priority, then higher usage above the request. */
    static final Comparator<PodUsage> FIRST_TO_GO = Comparator.comparing(PodUsage::isWithinRequest)
            .thenComparingInt(PodUsage::priority)
            .thenComparing(Comparator.comparingLong(PodUsage::beyondRequest).reversed());

    static PodUsage of(Pod pod, EvictionSignal signal, long used) {
        long whole = requested(pod.getSpec().getResources(), signal.resource());
        long ofContainers = pod.getSpec().getContainers().stream()
                .mapToLong(container -> requested(container.getResources(), signal.resource()))
                .sum();
        return new PodUsage(pod, used, whole > 0 ? whole : ofContainers);
    }

    private static long requested(@Nullable ResourceRequirements asked, String resource) {
        return Optional.ofNullable(asked)
                .map(resources -> orEmpty(resources.getRequests())
                        .getOrDefault(resource, orEmpty(resources.getLimits()).get(resource)))
                .map(quantity -> quantity.getNumericalAmount()
                        .setScale(0, RoundingMode.UP)
                        .longValue())
                .orElse(0L);
    }

    private static Map<String, Quantity> orEmpty(@Nullable Map<String, Quantity> amounts) {
        return amounts == null ? Map.of() : amounts;
    }

    private boolean isWithinRequest() {
        return used <= requested;
    }

    private int priority() {
        return priorityOf(pod);
    }

    private long beyondRequest() {
        return used - requested;
    }

    /** Returns false for critical pods and for terminated pods. */
    static boolean isEvictable(Pod pod) {
        String phase = pod.getStatus() == null ? "" : pod.getStatus().getPhase();
        return priorityOf(pod) < CRITICAL
                && pod.getMetadata().getDeletionTimestamp() == null
                && !"Failed".equals(phase)
                && !"Succeeded".equals(phase);
    }

    private static int priorityOf(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getPriority()).orElse(0);
    }
}
