package io.kvorum.sql;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.sql.table.MetadataTables.Fact;
import io.kvorum.store.Fence;
import io.kvorum.store.LeadershipListeners;
import io.kvorum.store.StoreException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Elects a leader among the servers that share a database: the server that created the newest term is the leader while its heartbeat
 * continues. The servers' clocks are not compared. Runs on a dedicated thread, so that other blocked database calls cannot keep a leader
 * from stepping down in time. Any thread may read the fence, which holds this server's term as the leader.
 */
final class Election implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Election.class);
    /** Another server takes over after this time without a heartbeat. A leader that cannot write steps down earlier. */
    private static final Duration SILENCE = Duration.ofSeconds(5);

    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Duration EVERY = Duration.ofSeconds(1);
    /** The heartbeat value that a leader writes when it steps down. */
    private static final long VACANT = -1;

    private final Writer writer;
    private final LeadershipListeners listeners;
    private final LongSupplier nanoTime;
    private final boolean isShared;
    private final BackgroundTask task = BackgroundTask.named("sql-election")
            .after(EVERY)
            .every(EVERY)
            .backoff(EVERY, EVERY)
            .expecting(StoreException.class)
            .onPlatformThread()
            .uninterruptible()
            .build(this::step);
    private Sign last = new Sign(0, VACANT);
    private long lastAt;
    /** The last term in which this server was the leader; zero if there was none. */
    private long ownTerm;

    private volatile @Nullable Fence fence;

    Election(Writer writer, LeadershipListeners listeners, LongSupplier nanoTime, boolean isShared) {
        this.writer = writer;
        this.listeners = listeners;
        this.nanoTime = nanoTime;
        this.isShared = isShared;
        this.lastAt = nanoTime.getAsLong();
    }

    /** The leader's last heartbeat. */
    private record Sign(long term, long heartbeat) {}

    private record Seen(Sign sign, boolean isOwn) {}

    /** Returns the fence of this server's term as the leader, or null while this server is not the leader. */
    @Nullable
    Fence fence() {
        return fence;
    }

    /** Runs the first election step and starts the thread. */
    void start() {
        try {
            step();
        } catch (StoreException e) {
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("the first election step failed, retrying");
        }
        task.start();
    }

    /** Writes a heartbeat, or checks the leader's. */
    private void step() {
        if (fence != null && !isShared) {
            return;
        }
        long began = nanoTime.getAsLong();
        try {
            Seen seen = writer.write(turn -> campaign(turn, began), timeout(began));
            if (!seen.sign().equals(last)) {
                last = seen.sign();
                // this server's heartbeat counts from the start of the write, when others could first see it; another
                // server's counts from now, because it may have just been written
                lastAt = seen.isOwn() ? began : nanoTime.getAsLong();
            }
            ownTerm = seen.isOwn() ? seen.sign().term() : ownTerm;
            Fence now = seen.isOwn() ? new Fence(ownTerm) : null;
            if (!Objects.equals(now, fence)) {
                lead(now);
            }
        } catch (RuntimeException e) {
            // steps down now if the timeout would expire before the next step
            if (fence != null
                    && nanoTime.getAsLong() - lastAt > TIMEOUT.minus(EVERY).toNanos()) {
                lead(null);
            }
            throw e;
        }
    }

    /**
     * Returns the timeout of an election step: for a leader, the time left until it must step down. The timeout is at least one step
     * interval, so that a stalled leader can still check whether it is the leader.
     */
    private Duration timeout(long now) {
        Duration left = fence == null ? TIMEOUT : TIMEOUT.minusNanos(now - lastAt);
        return left.compareTo(EVERY) < 0 ? EVERY : left;
    }

    private Seen campaign(BatchTransaction turn, long now) throws SQLException {
        Sign found = new Sign(turn.facts().read(Fact.TERM), turn.facts().read(Fact.HEARTBEAT));
        Fence mine = fence;
        boolean isOwn = mine != null && mine.term() == found.term();
        boolean isSilent = found.equals(last) && now - lastAt > SILENCE.toNanos();
        // term zero has no leader, and this server's own term is over once it has stepped down
        boolean isVacant = !isShared || found.term() == ownTerm || found.heartbeat() == VACANT || isSilent;
        if (!isOwn && !isVacant) {
            return new Seen(found, false);
        }
        Sign next = isOwn ? new Sign(found.term(), found.heartbeat() + 1) : new Sign(found.term() + 1, 0);
        turn.facts().write(Fact.TERM, next.term());
        turn.facts().write(Fact.HEARTBEAT, next.heartbeat());
        return new Seen(next, true);
    }

    private void lead(@Nullable Fence next) {
        fence = next;
        listeners.changed(next);
    }

    /** Releases leadership, so that another server can take over immediately. */
    @Override
    public void close() {
        task.close();
        Fence mine = fence;
        if (mine != null && isShared) {
            lead(null);
            try {
                writer.write(
                        turn -> {
                            turn.rejectDeposed(mine);
                            turn.facts().write(Fact.HEARTBEAT, VACANT);
                            return mine;
                        },
                        TIMEOUT);
            } catch (StoreException e) {
                LOG.atDebug()
                        .addKeyValue("reason", e.getMessage())
                        .log("failed to release the leader lease; it will expire");
            }
        }
    }
}
