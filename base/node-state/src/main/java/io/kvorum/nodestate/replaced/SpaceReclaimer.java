package io.kvorum.nodestate.replaced;

import io.kvorum.model.linux.DiskAmount;
import io.kvorum.model.linux.FileSystemUsage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Erases the kept data of one file system shortly before that comes under pressure, if this helps. Not thread-safe. */
final class SpaceReclaimer {
    private static final long MAX_MARGIN_BYTES = 1L << 30;
    private static final int MAX_LEAD_PERCENT = 4;

    /** The time for the next measurement and for an erasure. */
    private static final long LEAD_NANOS = Duration.ofSeconds(3).toNanos();

    private static final long FASTEST_BYTES_PER_MILLI = 500 << 10;
    private static final long MIN_PAUSE_MILLIS = 250;
    private static final long MAX_PAUSE_MILLIS = 5000;

    private @Nullable FileSystemUsage previous;
    private long previousNanos;

    /** The state of a file system, and the amounts below which it is under pressure. */
    record Reading(FileSystemUsage disk, DiskAmount threshold, long nanos) {
        /** Returns the time in which no writer can reach the threshold. */
        Duration pause() {
            return Duration.ofMillis(Math.clamp(
                    (disk.freeBytes() - threshold.bytes()) / FASTEST_BYTES_PER_MILLI / 2,
                    MIN_PAUSE_MILLIS,
                    MAX_PAUSE_MILLIS));
        }
    }

    /** Provides the measured entries that may be erased. It is called only when space is short. */
    interface Candidates {
        List<KeptEntry> get() throws IOException;
    }

    /** Returns the entries to erase now. */
    List<KeptEntry> select(Reading now, Candidates candidates) throws IOException {
        FileSystemUsage disk = now.disk();
        FileSystemUsage before = previous == null ? disk : previous;
        double lead = (double) LEAD_NANOS / Math.max(1, now.nanos() - previousNanos);
        previous = disk;
        previousNanos = now.nanos();
        DiskAmount percent = DiskAmount.percentOf(disk, 1);
        long bytesMargin = Math.min(percent.bytes(), MAX_MARGIN_BYTES)
                + Math.clamp(
                        (long) ((before.freeBytes() - disk.freeBytes()) * lead), 0, MAX_LEAD_PERCENT * percent.bytes());
        long inodesMargin = percent.inodes()
                + Math.clamp(
                        (long) ((before.freeInodes() - disk.freeInodes()) * lead),
                        0,
                        MAX_LEAD_PERCENT * percent.inodes());
        List<KeptEntry> forBytes =
                toReach(now.threshold().bytes(), bytesMargin, disk.freeBytes(), KeptEntry::bytes, candidates);
        return forBytes.isEmpty() && disk.totalInodes() > 0
                ? toReach(now.threshold().inodes(), inodesMargin, disk.freeInodes(), KeptEntry::inodes, candidates)
                : forBytes;
    }

    /** Aims at the highest level that the kept data can reach: the margin above the threshold, the threshold, or a disk that is not full. */
    private static List<KeptEntry> toReach(
            long threshold, long margin, long free, ToLongFunction<KeptEntry> size, Candidates candidates)
            throws IOException {
        for (long level : List.of(threshold + margin, threshold, margin / 2)) {
            List<KeptEntry> selected =
                    free < level ? ErasureOrder.toFree(candidates.get(), size, level - free) : List.of();
            if (!selected.isEmpty()) {
                return selected;
            }
        }
        return List.of();
    }
}
