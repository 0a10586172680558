package io.kvorum.kubelet.eviction;

import io.kvorum.kubelet.eviction.Pressure.Level;
import io.kvorum.model.linux.Libc;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;

/** Counts the inodes of a file system with statvfs(3), because Java has no API for it. Stateless. */
final class Inodes {
    /** The size of struct statvfs on 64-bit Linux, and the positions of f_files and f_ffree, in words. */
    private static final int WORDS = 14;

    private static final int TOTAL = 5;
    private static final int FREE = 6;

    private Inodes() {}

    /** Both numbers are zero for a missing directory, and for a file system without a fixed number of inodes. */
    static Level of(Path directory) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment counts = arena.allocate(ValueLayout.JAVA_LONG, WORDS);
            boolean isRead = !Libc.STATVFS.call(directory.toString(), counts).failed();
            long total = counts.getAtIndex(ValueLayout.JAVA_LONG, TOTAL);
            long free = counts.getAtIndex(ValueLayout.JAVA_LONG, FREE);
            return isRead && total > 0 && free >= 0 ? new Level(free, total) : new Level(0, 0);
        }
    }
}
