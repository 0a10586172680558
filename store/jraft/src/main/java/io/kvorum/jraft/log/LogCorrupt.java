package io.kvorum.jraft.log;

import io.kvorum.raft.MemberDamaged;
import java.nio.file.Path;

/** The log files have damage that a crash cannot explain. Continuing could lose acknowledged entries, so the member must not start. */
public final class LogCorrupt extends MemberDamaged {
    LogCorrupt(Path file, long offset, String found) {
        super(file, "the Raft log is corrupt at byte %d: %s".formatted(offset, found));
    }
}
