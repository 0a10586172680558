package io.kvorum.etcdserver.backend;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.MemberId;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls the leader in a background task. Counts leader changes, and cancels require-leader streams after three election timeouts without a
 * leader. Thread-safe.
 */
public final class LeaderMonitor implements AutoCloseable {
    /** A stream that requires a leader. */
    public interface Stream {
        void cut();
    }

    private final Supplier<Leadership> leadership;

    private final int timeout;
    private final Set<Stream> streams = ConcurrentHashMap.newKeySet();
    private final BackgroundTask task;
    private final AtomicLong changes = new AtomicLong();
    private @Nullable MemberId lastLeader;
    private int checksWithoutLeader;

    /** @param timeout the number of consecutive checks without a leader to tolerate */
    public LeaderMonitor(Supplier<Leadership> leadership, Duration every, int timeout) {
        this.leadership = leadership;

        this.timeout = timeout;
        this.task = BackgroundTask.named("etcd-leader-monitor")
                .every(every)
                .expecting(StoreException.class)
                .uninterruptible()
                .build(this::check);
    }

    public void start() {
        task.start();
    }

    private void check() {
        MemberId leader = leadership.get().leader();
        if (leader != null && !leader.equals(lastLeader)) {
            changes.incrementAndGet();
            lastLeader = leader;
        }
        checksWithoutLeader = leader == null ? checksWithoutLeader + 1 : 0;
        if (checksWithoutLeader >= timeout) {
            checksWithoutLeader = 0;
            streams.forEach(Stream::cut);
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
        task.cancel();
    }
}
