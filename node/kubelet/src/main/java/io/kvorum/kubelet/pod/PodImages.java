package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.image.ImagePullResult;
import io.kvorum.kubelet.image.ImagePulls;
import io.kvorum.kubelet.pod.state.ContainerRecord;
import io.kvorum.kubelet.pod.state.ContainerRecordUpdater;
import io.kvorum.kubelet.pod.state.PodPhase;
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
    private final PodWorkerContext environment;
    private final ContainerRecordUpdater note;
    private final ContainerRecordUpdater sender;
    /** The last image of each container, by name. */
    private final Map<String, String> images = new HashMap<>();

    /**
     * @param note updates a container's record from the pod worker's thread
     * @param sender updates a container's record from another thread
     */
    PodImages(PodWorkerContext environment, ContainerRecordUpdater note, ContainerRecordUpdater sender) {
        this.environment = environment;
        this.note = note;
        this.sender = sender;
    }

    /** Resets the pull and restart back-off of each container whose image has changed. */
    void followChanges(Pod pod) {
        for (Container container : PodPhase.containersAndInits(pod)) {
            String before = images.put(container.getName(), container.getImage());
            if (before == null) {
                environment.images().prepare(container);
            } else if (!before.equals(container.getImage())) {
                note.send(container.getName(), ContainerRecord::withoutBackoff);
            }
        }
    }

    /** Returns the runtime's name of the container's image, if that is ready to use. Starts a pull if the image is missing. */
    Optional<String> require(Pod pod, Container container) {
        String name = container.getName();
        return switch (environment.images().require(pod, container, listener(pod, name))) {
            case ImagePullResult.Ready ready -> {
                String reason = ready.isSubstitute() ? "RegistryUnreachable" : "Pulled";
                recordEvent(pod, name, new ImagePullResult.Told(ready.isSubstitute(), reason, ready.how()));
                yield Optional.of(ready.reference());
            }
            case ImagePullResult.Underway _ -> {
                Instant until = environment.clock().instant().plus(Duration.ofMinutes(30));
                note.send(name, old -> old.notBefore(until));
                yield Optional.empty();
            }
            case ImagePullResult.Missing missing -> {
                missing.told(container.getImage()).forEach(told -> recordEvent(pod, name, told));
                note.send(
                        name,
                        old -> old.waitingFor(
                                new ContainerRecord.Waiting(missing.reason(), missing.message()), missing.retryAt()));
                yield Optional.empty();
            }
        };
    }

    private void recordEvent(Pod pod, String container, ImagePullResult.Told told) {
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
