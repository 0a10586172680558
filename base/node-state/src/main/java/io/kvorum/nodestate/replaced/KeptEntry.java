package io.kvorum.nodestate.replaced;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;

/**
 * A file or directory in {@link ReplacedData}.
 *
 * @param time when it was set aside, by the node's clock; only for display and for the order within an hour
 * @param hours the full hours of operation since then
 * @param bytes its disk usage; 0 until it is measured
 * @param inodes its number of files and directories; 0 until it is measured
 */
public record KeptEntry(Path path, Origin origin, Instant time, int hours, long bytes, long inodes) {
    public static final Comparator<KeptEntry> OLDEST_FIRST = Comparator.comparingInt(KeptEntry::hours)
            .reversed()
            .thenComparing(KeptEntry::time)
            .thenComparing(KeptEntry::path);

    public String name() {
        return String.valueOf(path.getFileName());
    }

    public boolean isMeasured() {
        return inodes > 0;
    }

    /** Returns the directory {@code .replaced} that holds it. */
    Path directory() {
        return path.resolve("..").normalize();
    }

    KeptEntry withHours(int count) {
        return new KeptEntry(path, origin, time, count, bytes, inodes);
    }

    KeptEntry withUsage(long usedBytes, long usedInodes) {
        return new KeptEntry(path, origin, time, hours, usedBytes, usedInodes);
    }
}
