package io.kvorum.sql.dialect;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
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

    private final MethodHandle close = function("close", ValueLayout.JAVA_INT);
    private final MethodHandle syncFileRange = function(
            "sync_file_range",
            ValueLayout.JAVA_INT,
            ValueLayout.JAVA_LONG,
            ValueLayout.JAVA_LONG,
            ValueLayout.JAVA_INT);
    private final int descriptor;

    Writeback(Path file) throws IOException {
        MethodHandle open = function("open", ValueLayout.ADDRESS, ValueLayout.JAVA_INT);
        try (Arena arena = Arena.ofConfined()) {
            descriptor = (int) open.invokeExact(arena.allocateFrom(file.toString()), O_CLOEXEC);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
        if (descriptor < 0) {
            throw new IOException(file + " cannot be reopened");
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, MemoryLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(ValueLayout.JAVA_INT, arguments));
    }

    /** @param bytes the file size */
    void write(long bytes) {
        try {
            for (long at = 0; at < bytes; at += PIECE_BYTES) {
                int _ = (int) syncFileRange.invokeExact(descriptor, at, PIECE_BYTES, SYNC_FILE_RANGE_WRITE_AND_WAIT);
            }
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        try {
            int _ = (int) close.invokeExact(descriptor);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
