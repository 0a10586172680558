package io.kvorum.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Decides how soon followers are notified of commits. Each notification wakes the follower's apply thread, so one per entry pays off
 * only while a request waits there. Thread-safe.
 */
final class CommitPace {
    /** Who has asked lately may well ask again. */
    private static final Duration LATELY = Duration.ofSeconds(1);
    /** What watchers at a follower do not notice, and several entries of a single writer. */
    static final Duration LITTLE_WHILE = Duration.ofMillis(10);

    private final LongSupplier clock;
    private final Map<String, Long> told = new ConcurrentHashMap<>();
    private volatile long lastAsked;

    /** @param clock in nanoseconds */
    CommitPace(LongSupplier clock) {
        this.clock = clock;
        this.lastAsked = clock.getAsLong() - LATELY.toNanos();
    }

    /** A follower handed in an entry or asked how far to read. */
    void asked() {
        lastAsked = clock.getAsLong();
    }

    /** Whether somebody may be waiting at a follower. */
    boolean isAwaited() {
        return clock.getAsLong() - lastAsked < LATELY.toNanos();
    }

    /** Entries on their way to a follower, which tell it how far the log is committed, or claim to know nothing of it. */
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
