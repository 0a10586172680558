package io.kvorum.jraft.log;

import io.kvorum.files.Directories;
import io.kvorum.files.FileDamage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lower bound of the last synced entry, which distinguishes lost entries from a torn write. The file is overwritten after each sync of
 * the log and is never synced itself: after a power loss it may be old or invalid, but never ahead of the log. Not thread-safe.
 */
final class SyncedEnd {
    private static final Logger LOG = LoggerFactory.getLogger(SyncedEnd.class);

    /** Releases that do not maintain this file delete it because of its suffix, so a rollback cannot leave an outdated one. */
    static final String NAME = "synced-end.log.new";

    private static final int CHECKSUM_OFFSET = 2 * Long.BYTES;
    private static final int SIZE = CHECKSUM_OFFSET + Integer.BYTES;

    private final Path directory;
    private volatile @Nullable RandomAccessFile file;
    private boolean isFailing;

    /** @param segment the first index of the segment that contains the entry */
    record Position(long segment, long index) {}

    SyncedEnd(Path directory) {
        this.directory = directory;
    }

    /** Returns empty if the file is missing or invalid. */
    static Optional<Position> read(Path directory) {
        ByteBuffer bytes = ByteBuffer.wrap(FileDamage.read(directory.resolve(NAME)));
        return bytes.limit() >= SIZE && bytes.getInt(CHECKSUM_OFFSET) == checksum(bytes)
                ? Optional.of(new Position(bytes.getLong(), bytes.getLong()))
                : Optional.empty();
    }

    /** Records the end of a synced segment. A failure leaves an older bound, which is still valid. */
    void advanceTo(Segment last) {
        ByteBuffer bytes = ByteBuffer.allocate(SIZE).putLong(last.firstIndex()).putLong(last.lastIndex());
        bytes.putInt(checksum(bytes));
        try {
            RandomAccessFile out = file;
            if (out == null) {
                out = new RandomAccessFile(directory.resolve(NAME).toFile(), "rw");
                file = out;
            }
            out.seek(0);
            out.write(bytes.array());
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
        RandomAccessFile out = file;
        file = null;
        if (out != null) {
            out.close();
        }
    }

    private static int checksum(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.slice(0, CHECKSUM_OFFSET));
        return (int) crc.getValue();
    }
}
