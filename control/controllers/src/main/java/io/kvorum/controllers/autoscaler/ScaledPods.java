package io.kvorum.controllers.autoscaler;

import io.kvorum.client.ObjectKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The pods that each autoscaler selected most recently, to detect autoscalers that would undo each other's changes. Thread-safe. */
final class ScaledPods {
    private final Map<ObjectKey, List<ObjectKey>> podsByAutoscaler = new HashMap<>();
    private final Map<ObjectKey, Set<ObjectKey>> autoscalersByPod = new HashMap<>();

    /** Replaces the autoscaler's pods, and returns the sorted keys of all autoscalers that select one of them. */
    synchronized List<String> select(ObjectKey autoscaler, List<ObjectKey> pods) {
        forget(autoscaler);
        podsByAutoscaler.put(autoscaler, List.copyOf(pods));
        pods.forEach(pod ->
                autoscalersByPod.computeIfAbsent(pod, _ -> new HashSet<>()).add(autoscaler));
        return pods.stream()
                .flatMap(pod -> autoscalersByPod.getOrDefault(pod, Set.of()).stream())
                .distinct()
                .map(ObjectKey::toString)
                .sorted()
                .toList();
    }

    synchronized void forget(ObjectKey autoscaler) {
        for (ObjectKey pod : podsByAutoscaler.getOrDefault(autoscaler, List.of())) {
            autoscalersByPod.computeIfPresent(
                    pod, (_, known) -> known.remove(autoscaler) && known.isEmpty() ? null : known);
        }
        podsByAutoscaler.remove(autoscaler);
    }
}
