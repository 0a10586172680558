package io.kvorum.jraft.log;

import io.kvorum.files.Directories;
import io.kvorum.files.UnsyncedRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lower bound of the last synced entry, which distinguishes lost entries from a torn write. The file is overwritten after each sync of
 * the log and is never synced itself: after a power loss it may be old or invalid, but never ahead of the log. Not thread-safe.
 */
final class SyncedEnd {
    private static final Logger LOG = LoggerFactory.getLogger(SyncedEnd.class);

    /** The name is part of the data format. Despite its suffix, it is not a temporary file. */
    static final String NAME = "synced-end.log.new";

    private final Path directory;
    private final UnsyncedRecord record;
    private boolean isFailing;

    /** @param segment the first index of the segment that contains the entry */
    record Position(long segment, long index) {}

    SyncedEnd(Path directory) {
        this.directory = directory;
        this.record = new UnsyncedRecord(directory.resolve(NAME));
    }

    /** Returns empty if the file is missing or invalid. */
    static Optional<Position> read(Path directory) {
        return UnsyncedRecord.read(directory.resolve(NAME), 2).map(numbers -> new Position(numbers[0], numbers[1]));
    }

    /** Records the end of a synced segment. A failure leaves an older bound, which is still valid. */
    void advanceTo(Segment last) {
        try {
            record.write(last.firstIndex(), last.lastIndex());
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.atWarn().addKeyValue("reason", e.getMessage()).log("failed to record the end of the Raft log");
            }
            isFailing = true;
        }
    }

    /** Durably removes the bound. Must be called before entries are discarded from the end of the log. */
    void clear() throws IOException {
        close();
        Files.deleteIfExists(directory.resolve(NAME));
        Directories.sync(directory);
    }

    void close() throws IOException {
        record.close();
    }
}
