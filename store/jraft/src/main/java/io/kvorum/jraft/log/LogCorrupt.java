package io.kvorum.jraft.log;

import java.nio.file.Path;

/** The log files have damage that a crash cannot explain. Continuing could lose acknowledged entries, so the member must not start. */
public final class LogCorrupt extends RuntimeException {
    LogCorrupt(Path file, long offset, String found) {
        super(("the Raft log file %s is corrupt at byte %d: %s. Acknowledged entries are damaged, so this "
                        + "member cannot start. Check the disk; then either remove this member from the cluster and rejoin "
                        + "it with an empty data directory, or restore a snapshot.")
                .formatted(file, offset, found));
    }
}
