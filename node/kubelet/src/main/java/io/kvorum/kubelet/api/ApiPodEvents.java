package io.kvorum.kubelet.api;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.kubelet.pod.state.PodEvents;
import java.util.Optional;

/** Records {@link PodEvents} as Event objects. Thread-safe. */
public final class ApiPodEvents implements PodEvents {
    private final EventRecorder recorder;

    public ApiPodEvents(EventRecorder recorder) {
        this.recorder = recorder;
    }

    @Override
    public void normal(Pod pod, Optional<String> container, String reason, String message) {
        recorder.record(about(pod, container), EventRecorder.NORMAL, reason, message);
    }

    @Override
    public void warning(Pod pod, Optional<String> container, String reason, String message) {
        recorder.record(about(pod, container), EventRecorder.WARNING, reason, message);
    }

    private static ObjectReference about(Pod pod, Optional<String> container) {
        ObjectReferenceBuilder reference = new ObjectReferenceBuilder(EventRecorder.reference(pod));
        container.ifPresent(name -> reference.withFieldPath("spec.%s{%s}".formatted(listOf(pod, name), name)));
        return reference.build();
    }

    private static String listOf(Pod pod, String container) {
        if (pod.getSpec().getInitContainers().stream()
                .anyMatch(each -> each.getName().equals(container))) {
            return "initContainers";
        }
        return pod.getSpec().getEphemeralContainers().stream()
                        .anyMatch(each -> each.getName().equals(container))
                ? "ephemeralContainers"
                : "containers";
    }
}
