package io.kvorum.controllers.endpoints;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Service;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import io.kvorum.controllers.OptionalFields;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the time of the change that caused an update of a Service's endpoints, from which proxies compute their latency. Keeps one
 * entry per Service. Thread-safe for different Services.
 */
final class TriggerTimes {
    static final String ANNOTATION = "endpoints.kubernetes.io/last-change-trigger-time";

    /** The API's timestamps are in UTC and of equal length, so they are compared as text. */
    private final Map<ObjectKey, String> latestTransitions = new ConcurrentHashMap<>();

    /**
     * Returns the trigger time: the creation time for a new Service, and on later calls the earliest change of pod readiness since the
     * previous call.
     */
    Optional<String> next(Service service, List<Pod> pods) {
        ObjectKey key = ObjectKey.of(service);
        String previous = latestTransitions.get(key);
        String since = OptionalFields.or(previous, "");
        List<String> transitions = pods.stream()
                .flatMap(pod -> PodState.condition(pod, "Ready").map(PodCondition::getLastTransitionTime).stream())
                .filter(time -> time.compareTo(since) > 0)
                .toList();
        latestTransitions.put(key, transitions.stream().max(String::compareTo).orElse(since));
        return previous == null
                ? Optional.ofNullable(service.getMetadata().getCreationTimestamp())
                : transitions.stream().min(String::compareTo);
    }

    void forget(ObjectKey service) {
        latestTransitions.remove(service);
    }

    /** Sets or removes the annotation. */
    static void annotate(ObjectMeta metadata, Optional<String> time) {
        Map<String, String> annotations = new LinkedHashMap<>(OptionalFields.or(metadata.getAnnotations()));
        annotations.compute(ANNOTATION, (_, _) -> time.orElse(null));
        metadata.setAnnotations(annotations);
    }
}
