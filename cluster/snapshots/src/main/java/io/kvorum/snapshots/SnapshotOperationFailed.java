package io.kvorum.snapshots;

/** Thrown when a snapshot operation fails. The message says why and what to do. */
public final class SnapshotOperationFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SnapshotOperationFailed(String message) {
        super(message);
    }

    public SnapshotOperationFailed(String message, Throwable cause) {
        super(message, cause);
    }
}
