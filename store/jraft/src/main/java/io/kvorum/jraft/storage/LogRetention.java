package io.kvorum.jraft.storage;

import io.kvorum.jraft.wire.FollowerReport;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides when to take a Raft snapshot, which is only a marker of a log position. Each snapshot truncates the log up to the previous
 * one, so the log holds the entries of one to two snapshot intervals. A leader postpones the snapshot while a follower still needs the
 * entries that would be truncated. Thread-safe.
 */
public final class LogRetention {
    static final long INTERVAL_BYTES = 64L << 20;
    static final long MAX_POSTPONED_BYTES = 256L << 20;
    private static final long MAX_POSTPONED_ENTRIES = 500_000;

    /**
     * The time, per entry of the snapshot interval, for which entries are kept for a follower that does not respond. With the default
     * interval of 10,000 entries this is 30 s, which covers a restart.
     */
    private static final Duration SILENCE_PER_ENTRY = Duration.ofMillis(3);

    private static final Duration CONNECTED_SILENCE = Duration.ofSeconds(10);

    private final int intervalEntries;
    private final Supplier<List<FollowerReport>> followers;
    private final LongSupplier freeDiskBytes;
    private BooleanSupplier isTransferring = () -> false;
    private long markIndex;
    private long markBytes;

    /** @param followers is empty unless this member is the leader */
    public LogRetention(int intervalEntries, Supplier<List<FollowerReport>> followers, LongSupplier freeDiskBytes) {
        this.intervalEntries = intervalEntries;
        this.followers = followers;
        this.freeDiskBytes = freeDiskBytes;
    }

    /**
     * Records that a snapshot was taken at the index.
     *
     * @param passedBytes the total size of all entries that this process has applied
     */
    public synchronized void marked(long index, long passedBytes) {
        markIndex = Math.max(markIndex, index);
        markBytes = Math.max(markBytes, passedBytes);
    }

    /** Also postpones the snapshot while a state transfer can resume, even if its receiver does not respond. */
    public synchronized void postponeWhile(BooleanSupplier isTransferring) {
        this.isTransferring = isTransferring;
    }

    public synchronized boolean isMarkDue(long index, long passedBytes) {
        long entries = index - markIndex;
        long bytes = passedBytes - markBytes;
        if (entries < intervalEntries && bytes < INTERVAL_BYTES) {
            return false;
        }
        return entries >= MAX_POSTPONED_ENTRIES
                || bytes >= MAX_POSTPONED_BYTES
                || (!isTransferring.getAsBoolean() && followers.get().stream().noneMatch(this::needsOlderEntries))
                || bytes >= freeDiskBytes.getAsLong();
    }

    private boolean needsOlderEntries(FollowerReport follower) {
        return follower.lastIndex() < markIndex
                && (follower.silence().compareTo(SILENCE_PER_ENTRY.multipliedBy(intervalEntries)) < 0
                        || (follower.isConnected() && follower.silence().compareTo(CONNECTED_SILENCE) < 0));
    }
}
