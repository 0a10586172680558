package io.kvorum.model.linux;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The space and inodes of a file system, from statvfs(3), because Java has no API for inodes.
 *
 * @param freeBytes the space that users other than root may use
 * @param totalInodes zero for a file system without a fixed number of inodes
 */
public record FileSystemUsage(long freeBytes, long totalBytes, long freeInodes, long totalInodes) {
    /** The size of struct statvfs on 64-bit Linux, and the positions of its fields, in words. */
    private static final int WORDS = 14;

    private static final int BLOCK_SIZE = 1;
    private static final int BLOCKS = 2;
    private static final int AVAILABLE_BLOCKS = 4;
    private static final int INODES = 5;
    private static final int FREE_INODES = 6;

    /** Returns empty if the directory is missing or unreadable. */
    public static Optional<FileSystemUsage> of(Path directory) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment fields = arena.allocate(JAVA_LONG, WORDS);
            if (Libc.STATVFS.call(directory.toString(), fields).failed()) {
                return Optional.empty();
            }
            long[] words = fields.toArray(JAVA_LONG);
            boolean hasInodes = words[INODES] > 0 && words[FREE_INODES] >= 0;
            return Optional.of(new FileSystemUsage(
                    words[AVAILABLE_BLOCKS] * words[BLOCK_SIZE],
                    words[BLOCKS] * words[BLOCK_SIZE],
                    hasInodes ? words[FREE_INODES] : 0,
                    hasInodes ? words[INODES] : 0));
        }
    }

    /** Returns the usage after this much has been erased. */
    public FileSystemUsage without(DiskAmount erased) {
        return new FileSystemUsage(freeBytes + erased.bytes(), totalBytes, freeInodes + erased.inodes(), totalInodes);
    }
}
