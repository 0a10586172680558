package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.image.ImageAnswer;
import io.kvorum.kubelet.image.ImagePulls;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * Requests the images of a pod's containers, and records the events and the waiting state of each pull. Used by the pod's thread.
 *
 * @param note changes a container's note from the pod's thread
 * @param send changes it from another thread
 */
record PodImages(
        PodEnvironment environment,
        BiConsumer<String, UnaryOperator<ContainerNote>> note,
        BiConsumer<String, UnaryOperator<ContainerNote>> send) {
    /** Starts a pull if the image is missing. */
    boolean isReady(Pod pod, Container container) {
        String name = container.getName();
        return switch (environment.images().require(pod, container, listener(pod, name))) {
            case ImageAnswer.Ready ready -> {
                environment.events().normal(pod, Optional.of(name), "Pulled", ready.how());
                yield true;
            }
            case ImageAnswer.Underway _ -> {
                Instant until = environment.clock().instant().plus(Duration.ofMinutes(30));
                note.accept(name, old -> old.notBefore(until));
                yield false;
            }
            case ImageAnswer.Missing missing -> {
                missing.told(container.getImage()).forEach(told -> recordEvent(pod, name, told));
                note.accept(
                        name,
                        old -> old.waitingFor(
                                new ContainerNote.Waiting(missing.reason(), missing.message()), missing.retryAt()));
                yield false;
            }
        };
    }

    private void recordEvent(Pod pod, String container, ImageAnswer.Told told) {
        if (told.warning()) {
            environment.events().warning(pod, Optional.of(container), told.reason(), told.message());
        } else {
            environment.events().normal(pod, Optional.of(container), told.reason(), told.message());
        }
    }

    private ImagePulls.PullListener listener(Pod pod, String container) {
        return new ImagePulls.PullListener() {
            @Override
            public void began(String message) {
                environment.events().normal(pod, Optional.of(container), "Pulling", message);
            }

            @Override
            public void ended() {
                send.accept(container, old -> old.notBefore(Instant.EPOCH));
            }
        };
    }
}
