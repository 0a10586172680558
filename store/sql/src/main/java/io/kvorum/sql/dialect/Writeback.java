package io.kvorum.sql.dialect;

import io.kvorum.model.linux.Libc;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Makes Linux write a file's dirty pages to disk incrementally. A sync submits thousands of pages at once, which delays the sync of
 * another file by seconds on a slow disk. This does not replace a sync: it reports no write errors, and the data may stay in the disk's
 * cache. Not thread-safe.
 */
final class Writeback implements AutoCloseable {
    static final long PIECE_BYTES = 64 << 10;
    private static final int O_CLOEXEC = 02000000;
    /** Waits for writeback in progress, writes the remaining pages and waits for those. */
    private static final int SYNC_FILE_RANGE_WRITE_AND_WAIT = 7;

    private final int descriptor;

    Writeback(Path file) throws IOException {
        descriptor = (int) Libc.OPEN.call(file.toString(), O_CLOEXEC).value();
        if (descriptor < 0) {
            throw new IOException(file + " cannot be reopened");
        }
    }

    /** @param bytes the file size */
    void write(long bytes) {
        for (long at = 0; at < bytes; at += PIECE_BYTES) {
            Libc.SYNC_FILE_RANGE.call(descriptor, at, PIECE_BYTES, SYNC_FILE_RANGE_WRITE_AND_WAIT);
        }
    }

    @Override
    public void close() {
        Libc.CLOSE.call(descriptor);
    }
}
