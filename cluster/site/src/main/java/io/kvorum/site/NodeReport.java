package io.kvorum.site;

import io.kvorum.site.release.Release;
import java.util.Objects;

/**
 * A node's progress in a {@link Rollout}. An agent writes it, so its text is bounded.
 *
 * @param architecture {@code amd64} or {@code arm64}
 */
public record NodeReport(State state, String architecture, String message) {
    private static final int MAX_MESSAGE_CHARS = 500;

    /** The steps of a node. */
    public enum State {
        PREPARING,
        PREPARED,
        /** The change does not affect the node. */
        UNCHANGED,
        RESTARTING,
        /** It runs with the change, but is not healthy. */
        STARTED,
        HEALTHY,
        RETURNED,
        /** It has failed for a reason that may pass. */
        FAILED,
        /** It has failed because of the change. */
        REJECTED;

        boolean isFailure() {
            return this == FAILED || this == REJECTED;
        }
    }

    public NodeReport {
        Objects.requireNonNull(state);
        architecture = architecture.equals("arm64") ? architecture : "amd64";
        message = "%%.%ds"
                .formatted(MAX_MESSAGE_CHARS)
                .formatted(message.replaceAll("[\\p{Cc}\\p{Cf}]+", " ").strip());
    }

    /** Returns a report of this node. */
    public static NodeReport of(State state, String message) {
        return new NodeReport(state, Release.ownArchitecture(), message);
    }
}
