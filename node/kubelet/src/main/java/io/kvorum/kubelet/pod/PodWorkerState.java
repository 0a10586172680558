package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.Optional;

/**
 * The lifecycle of a {@link PodWorker}. Immutable. The transitions are:
 *
 * <pre>
 * Active                       to Terminated  the pod's phase is terminal and no container runs
 * Active, Terminated           to Released    the API shows a terminal phase, the sandbox has stopped, and the volumes are released
 * Released                     to Released    the final status is computed only after the release
 * Active, Terminated, Released to Removed     the pod is being deleted, and nothing of it is left on the node
 * </pre>
 *
 * The worker's task ends in {@code Removed} once the API object is deleted, or in any state when the kubelet stops.
 */
sealed interface PodWorkerState {
    /** The pod is starting, running or stopping. Its status is computed from the runtime. */
    record Active() implements PodWorkerState {}

    /** The pod's status is final, and stays available after a deletion has removed the containers. */
    record Terminated(PodStatus status) implements PodWorkerState {}

    /** The pod keeps only its logs. A pod that the node rejected has no final status of its own. */
    record Released(Optional<PodStatus> status) implements PodWorkerState {}

    /** The pod's last status has been submitted. */
    record Removed() implements PodWorkerState {}

    default Optional<PodStatus> finalStatus() {
        return switch (this) {
            case Active _, Removed _ -> Optional.empty();
            case Terminated terminated -> Optional.of(terminated.status());
            case Released released -> released.status();
        };
    }

    default boolean holdsVolumes() {
        return switch (this) {
            case Active _, Terminated _ -> true;
            case Released _, Removed _ -> false;
        };
    }

    default PodWorkerState terminated(PodStatus status) {
        return switch (this) {
            case Active _ -> new Terminated(status);
            case Released released when released.status().isEmpty() -> new Released(Optional.of(status));
            case Terminated _, Released _, Removed _ -> throw illegal("Terminated");
        };
    }

    default PodWorkerState released() {
        if (!holdsVolumes()) {
            throw illegal("Released");
        }
        return new Released(finalStatus());
    }

    private IllegalStateException illegal(String target) {
        return new IllegalStateException(
                "a pod worker cannot change from %s to %s".formatted(getClass().getSimpleName(), target));
    }
}
