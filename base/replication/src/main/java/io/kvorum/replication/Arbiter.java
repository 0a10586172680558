package io.kvorum.replication;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A node's access to the records of its volumes. Every call has a deadline. A transition needs a quorum; a read may be stale. Thread-safe. */
public interface Arbiter {
    String PATH = "/v1-k3s/volume-copies";

    /**
     * A copy's request. Without a transition, stored record or report, it only reads the volume.
     *
     * @param signature the one that came with the stored record; null if that record has none
     * @param reboots true if the host reboots when the transition is accepted
     */
    record Request(
            String volume,
            String copy,
            long epoch,
            @Nullable Transition transition,
            @Nullable VolumeRecord stored,
            @Nullable Signature signature,
            @Nullable CopyReport report,
            boolean reboots) {
        public Request {
            Objects.requireNonNull(copy);
            if (!ReplicatedVolume.isValidName(volume)) {
                throw new IllegalArgumentException("invalid volume name");
            }
        }
    }

    /**
     * Proves that the arbiter has given a record to a copy.
     *
     * @param sizeBytes the largest size that the controller has requested
     */
    record Signature(long sizeBytes, String value) {}

    /**
     * The state after a request.
     *
     * @param volume null if it does not exist, or does not have this copy on the caller's node
     * @param secret authenticates the two copies to each other
     * @param description the PersistentVolume as JSON, without the state of its copies; null if the server does not send it
     */
    record Response(
            boolean accepted,
            @Nullable ReplicatedVolume volume,
            String secret,
            @Nullable Signature signature,
            @Nullable String description) {
        public static final Response NONE = new Response(false, null, "", null, null);

        @Override
        public String toString() {
            return "Response[accepted=%s]".formatted(accepted);
        }
    }

    /** The volumes that have a copy on the caller's node. */
    record Listing(List<ReplicatedVolume> volumes) {}

    Listing list() throws IOException;

    Response send(Request request) throws IOException;
}
