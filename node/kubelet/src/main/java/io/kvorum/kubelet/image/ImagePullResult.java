package io.kvorum.kubelet.image;

import java.time.Instant;
import java.util.List;

/** Result of requesting an image. */
public sealed interface ImagePullResult {
    /**
     * The image is on the node.
     *
     * @param how the message of the event
     * @param reference the name to pass to the runtime
     * @param isSubstitute true if the registry was unreachable, and may have a newer version
     */
    record Ready(String how, String reference, boolean isSubstitute) implements ImagePullResult {
        static Ready of(String how, String reference) {
            return new Ready(how, reference, false);
        }
    }

    /** The image is being pulled; the caller is notified when the pull finishes. */
    record Underway() implements ImagePullResult {}

    /** The image is unavailable; retry after {@code retryAt}. */
    record Missing(String reason, String message, Instant retryAt) implements ImagePullResult {
        /** The events for this result, with upstream's messages and order. */
        public List<Told> told(String image) {
            Told error = new Told(true, "Failed", "Error: " + reason);
            return switch (reason) {
                case "ErrImagePull" ->
                    List.of(
                            new Told(true, "Failed", "Failed to pull image \"%s\": %s".formatted(image, message)),
                            error);
                case "ImagePullBackOff" ->
                    List.of(new Told(false, "BackOff", "Back-off pulling image \"%s\"".formatted(image)), error);
                case "InvalidImageName" -> List.of(new Told(true, "InspectFailed", message), error);
                default -> List.of(new Told(true, reason, message), error);
            };
        }
    }

    /** An event to record for the pod. */
    record Told(boolean warning, String reason, String message) {}
}
