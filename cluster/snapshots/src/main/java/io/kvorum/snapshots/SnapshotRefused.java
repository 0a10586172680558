package io.kvorum.snapshots;

/** Thrown when a snapshot operation fails. The message says why and what to do. */
public final class SnapshotRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SnapshotRefused(String message) {
        super(message);
    }

    public SnapshotRefused(String message, Throwable cause) {
        super(message, cause);
    }
}
