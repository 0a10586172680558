package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.objects.PodState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Orders pods for scale-down, the least useful first. Pure functions. */
public final class ScaleDownOrder {
    public static final String COST = "controller.kubernetes.io/pod-deletion-cost";

    private ScaleDownOrder() {}

    /** Sorts the pods in deletion order; {@code related} are the pods that are counted to find the nodes with the most replicas. */
    public static List<Pod> leastWantedFirst(List<Pod> pods, List<Pod> related) {
        Map<String, Integer> crowd = countByNode(related);
        Map<String, Integer> readyCrowd =
                countByNode(related.stream().filter(PodState::isReady).toList());
        List<Pod> sorted = new ArrayList<>(pods);
        sorted.sort(Comparator.comparing(PodState::isScheduled)
                .thenComparingInt(ScaleDownOrder::phaseRank)
                .thenComparing(PodState::isReady)
                .thenComparingInt(ScaleDownOrder::cost)
                .thenComparingInt(pod -> -crowd.getOrDefault(pod.getSpec().getNodeName(), 0))
                .thenComparingInt(pod -> -readyCrowd.getOrDefault(pod.getSpec().getNodeName(), 0))
                .thenComparing(pod -> PodState.readySince(pod).orElse(Instant.MAX), Comparator.reverseOrder())
                .thenComparingInt(pod -> -restarts(pod))
                .thenComparingInt(pod -> -sidecarRestarts(pod))
                .thenComparing(
                        pod -> OptionalFields.time(pod.getMetadata().getCreationTimestamp()), Comparator.reverseOrder())
                .thenComparing(pod -> pod.getMetadata().getName()));
        return sorted;
    }

    private static Map<String, Integer> countByNode(List<Pod> pods) {
        Map<String, Integer> counts = new HashMap<>();
        pods.stream()
                .filter(PodState::isActive)
                .filter(PodState::isScheduled)
                .forEach(pod -> counts.merge(pod.getSpec().getNodeName(), 1, Integer::sum));
        return counts;
    }

    private static int phaseRank(Pod pod) {
        return switch (PodState.phase(pod)) {
            case "Pending", "" -> 0;
            case "Unknown" -> 1;
            default -> 2;
        };
    }

    private static int cost(Pod pod) {
        String text = OptionalFields.or(pod.getMetadata().getAnnotations()).getOrDefault(COST, "0");
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            return 0; // validation rejects such values, but an old object may still have one
        }
    }

    private static int sidecarRestarts(Pod pod) {
        List<String> sidecars = pod.getSpec().getInitContainers().stream()
                .filter(container -> "Always".equals(container.getRestartPolicy()))
                .map(Container::getName)
                .toList();
        return pod.getStatus() == null
                ? 0
                : pod.getStatus().getInitContainerStatuses().stream()
                        .filter(status -> sidecars.contains(status.getName()))
                        .mapToInt(status -> OptionalFields.or(status.getRestartCount(), 0))
                        .max()
                        .orElse(0);
    }

    private static int restarts(Pod pod) {
        return pod.getStatus() == null
                ? 0
                : pod.getStatus().getContainerStatuses().stream()
                        .map(ContainerStatus::getRestartCount)
                        .mapToInt(count -> OptionalFields.or(count, 0))
                        .max()
                        .orElse(0);
    }
}
