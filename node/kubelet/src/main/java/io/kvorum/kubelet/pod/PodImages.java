package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.image.ImageAnswer;
import io.kvorum.kubelet.image.ImagePulls;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Requests the images of a pod's containers, and records the events and the waiting state of each pull. Used only by the pod worker's
 * thread.
 */
final class PodImages {
    private final PodEnvironment environment;
    private final NoteSender note;
    private final NoteSender sender;
    /** The last image of each container, by name. */
    private final Map<String, String> images = new HashMap<>();

    /**
     * @param note changes a container's note from the pod's thread
     * @param sender changes it from another thread
     */
    PodImages(PodEnvironment environment, NoteSender note, NoteSender sender) {
        this.environment = environment;
        this.note = note;
        this.sender = sender;
    }

    /** Resets the pull and restart back-off of each container whose image has changed. */
    void followChanges(Pod pod) {
        for (Container container : PodPhase.containersAndInits(pod)) {
            String before = images.put(container.getName(), container.getImage());
            if (before != null && !before.equals(container.getImage())) {
                note.send(container.getName(), ContainerNote::withoutBackoff);
            }
        }
    }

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
                note.send(name, old -> old.notBefore(until));
                yield false;
            }
            case ImageAnswer.Missing missing -> {
                missing.told(container.getImage()).forEach(told -> recordEvent(pod, name, told));
                note.send(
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
                sender.send(container, old -> old.notBefore(Instant.EPOCH));
            }
        };
    }
}
