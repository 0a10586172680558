package io.kvorum.snapshot.bbolt;

import java.io.IOException;
import java.nio.file.Path;

/** An I/O error on a snapshot file: it is missing, access is denied, or the disk is full or failing. */
public final class SnapshotInaccessible extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param attempt what was attempted, as a verb: "read", "write" */
    public SnapshotInaccessible(Path file, String attempt, IOException cause) {
        super(
                "could not %s snapshot %s: %s; check the file's permissions and the free disk space"
                        .formatted(attempt, file, cause),
                cause);
    }
}
