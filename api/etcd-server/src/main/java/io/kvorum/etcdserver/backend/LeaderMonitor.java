package io.kvorum.etcdserver.backend;

import io.kvorum.raft.Leadership;
import io.kvorum.raft.MemberId;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls the leader on its own thread. Counts leader changes, and cancels require-leader streams after three election timeouts without a
 * leader. Thread-safe.
 */
public final class LeaderMonitor implements AutoCloseable {
    /** A stream that requires a leader. */
    public interface Stream {
        void cut();
    }

    private final Supplier<Leadership> leadership;
    private final Duration every;
    private final int timeout;
    private final Set<Stream> streams = ConcurrentHashMap.newKeySet();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicLong changes = new AtomicLong();

    /** @param timeout the number of consecutive checks without a leader to tolerate */
    public LeaderMonitor(Supplier<Leadership> leadership, Duration every, int timeout) {
        this.leadership = leadership;
        this.every = every;
        this.timeout = timeout;
    }

    public void start() {
        Thread.ofVirtual().name("etcd-leader").start(this::look);
    }

    private void look() {
        @Nullable MemberId before = null;
        int without = 0;
        try {
            do {
                MemberId now = leadership.get().leader();
                if (now != null && !now.equals(before)) {
                    changes.incrementAndGet();
                    before = now;
                }
                without = now == null ? without + 1 : 0;
                if (without >= timeout) {
                    without = 0;
                    streams.forEach(Stream::cut);
                }
            } while (!closed.await(every.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public boolean hasLeader() {
        return leadership.get().leader() != null;
    }

    public void add(Stream stream) {
        streams.add(stream);
    }

    public void remove(Stream stream) {
        streams.remove(stream);
    }

    public long changes() {
        return changes.get();
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
