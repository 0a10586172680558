package io.kvorum.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Decides how soon followers are notified of commits. Each notification wakes the follower's apply thread, so one notification per entry
 * is useful only while a request is waiting at a follower. Thread-safe.
 */
final class CommitPace {
    /** A follower that sent a request within this time is likely to send another. */
    private static final Duration LATELY = Duration.ofSeconds(1);
    /**
     * The delay of a notification when no request is waiting. It is too short for watchers on a follower to notice, but long enough to
     * cover several entries of a single writer.
     */
    static final Duration LITTLE_WHILE = Duration.ofMillis(10);

    private final LongSupplier clock;
    private final Map<String, Long> told = new ConcurrentHashMap<>();
    private volatile long lastAsked;

    /** @param clock returns the time in nanoseconds */
    CommitPace(LongSupplier clock) {
        this.clock = clock;
        this.lastAsked = clock.getAsLong() - LATELY.toNanos();
    }

    /** Records that a follower forwarded an entry or requested a read index. */
    void asked() {
        lastAsked = clock.getAsLong();
    }

    /** Returns true if a request may be waiting at a follower. */
    boolean isAwaited() {
        return clock.getAsLong() - lastAsked < LATELY.toNanos();
    }

    /** Returns the request for a follower, either with the commit index or with that index withheld. */
    AppendEntriesRequest paced(AppendEntriesRequest entries) {
        long now = clock.getAsLong();
        Long before = told.get(entries.getPeerId());
        if (before != null && now - before < LITTLE_WHILE.toNanos() && !isAwaited()) {
            return entries.toBuilder().setCommittedIndex(0).build();
        }
        told.put(entries.getPeerId(), now);
        return entries;
    }
}
