package io.kvorum.kubelet.admission;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.desired.QosClass;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Chooses the pods that the kubelet terminates to free resources for a critical pod. Pure. */
public final class Preemption {
    /** Guaranteed pods are spared first, and within a QoS class the larger ones. */
    private static final Comparator<Pod> SPARED_FIRST = Comparator.comparing((Pod pod) -> QosClass.of(pod))
            .thenComparingLong(pod -> -PodDemand.of(pod).request(PodDemand.MEMORY))
            .thenComparingLong(pod -> -PodDemand.of(pod).request(PodDemand.CPU))
            .thenComparing(pod -> pod.getMetadata().getName());

    private Preemption() {}

    /** A minimal set of lower-priority pods whose removal makes the pod fit; empty if there is none. */
    public static List<Pod> victims(Pod pod, Node node, PodDemand used, List<Pod> admitted) {
        Predicate<List<Pod>> fitsWithout = pods ->
                new NodeFit(pod, node, used.withoutRequestsOf(pods)).rejection().isEmpty();
        List<Pod> candidates = admitted.stream()
                .filter(other -> NodeFit.priority(other) < NodeFit.priority(pod))
                .sorted(SPARED_FIRST)
                .toList();
        if (!NodeFit.isCritical(pod) || !fitsWithout.test(candidates)) {
            return List.of();
        }
        List<Pod> victims = candidates;
        for (Pod spared : candidates) {
            List<Pod> fewer =
                    victims.stream().filter(victim -> !victim.equals(spared)).toList();
            if (fitsWithout.test(fewer)) {
                victims = fewer;
            }
        }
        return victims;
    }
}
