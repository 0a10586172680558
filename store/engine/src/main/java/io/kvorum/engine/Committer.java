package io.kvorum.engine;

import io.kvorum.backend.BackendException;
import io.kvorum.engine.request.Waiters;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.engine.state.Health;
import io.kvorum.engine.state.Replica;
import io.kvorum.raft.LogPosition;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes applied entries to the database, many batches in one transaction. The Raft log keeps an entry until it is
 * flushed, so requests wait for a flush only when too much is pending in memory. Thread-safe.
 *
 * <pre>
 *   clear --change applied--> due --schedule runs it--> writing --> clear, or due again
 *                                                          ^ no space: reject writes and retry --|
 * </pre>
 */
final class Committer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Committer.class);

    /** Above this size, applying waits for a flush. */
    private static final long MAX_PENDING_BYTES = 32 << 20;

    /** Above this size, a flush starts early, to keep transactions and restarts short. */
    private static final long PLENTY_BYTES = 4 << 20;

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private final CurrentReplica currentReplica;
    private final Health health;
    private final Waiters waiters;
    private final FlushSchedule schedule;
    private final BiConsumer<String, Throwable> failed;
    private final AtomicBoolean isDue = new AtomicBoolean();
    private final AtomicBoolean areHeartbeatsDue = new AtomicBoolean();
    private final AtomicBoolean isIdleSinceSweep = new AtomicBoolean();
    private final AtomicBoolean isPlenty = new AtomicBoolean();
    private boolean isHampered;

    /** @param failed called on a permanent disk failure */
    Committer(
            CurrentReplica currentReplica,
            Health health,
            Waiters waiters,
            FlushSchedule schedule,
            BiConsumer<String, Throwable> failed) {
        this.currentReplica = currentReplica;
        this.health = health;
        this.waiters = waiters;
        this.schedule = schedule;
        this.failed = failed;
    }

    /** Flushes if too much is pending in memory. Call it before applying more entries, without the write lock. */
    void makeSpace(Replica replica) {
        if (replica.pendingBytes() > MAX_PENDING_BYTES) {
            flushPatiently(replica);
        }
    }

    /** Returns true if {@link #makeSpace} would wait for free disk space. */
    synchronized boolean isBlocked(Replica replica) {
        return isHampered && replica.pendingBytes() > MAX_PENDING_BYTES;
    }

    /**
     * Schedules a flush after entries were applied.
     *
     * @param hasOnlyHeartbeats see {@code HeartbeatWrites}
     */
    void changed(Replica replica, BooleanSupplier hasOnlyHeartbeats) {
        if (!isDue.get()) {
            if (hasOnlyHeartbeats.getAsBoolean()) {
                flushEventually();
            } else if (isDue.compareAndSet(false, true)) {
                isIdleSinceSweep.set(false);
                schedule.due(this::flushDue);
            }
        }
        if (replica.pendingBytes() > PLENTY_BYTES && isPlenty.compareAndSet(false, true)) {
            schedule.plenty(this::flushPlenty);
        }
    }

    /**
     * Schedules a flush after compacted history was removed. An idle cluster frees little space, so its deletions wait for the next
     * flush of heartbeat writes.
     */
    void swept() {
        if (!isIdleSinceSweep.getAndSet(true)) {
            schedule.swept(this::flushInBackground);
        }
    }

    private void flushEventually() {
        if (areHeartbeatsDue.compareAndSet(false, true)) {
            schedule.eventually(this::flushHeartbeats);
        }
    }

    private void flushDue() {
        isDue.set(false);
        flushInBackground();
    }

    private void flushHeartbeats() {
        areHeartbeatsDue.set(false);
        flushInBackground();
    }

    private void flushPlenty() {
        isPlenty.set(false);
        flushInBackground();
    }

    private void flushInBackground() {
        try {
            flushPatiently(currentReplica.get());
        } catch (BackendException.Closed e) {
            // A snapshot has replaced the state, or the store is closed, so the pending changes are obsolete.
        } catch (RuntimeException | Error e) {
            failed.accept("failed to write applied entries", e);
        }
    }

    /** Makes all applied entries durable and returns the position of the last one. */
    LogPosition flush() {
        while (true) {
            Replica replica = currentReplica.get();
            try {
                flushPatiently(replica);
                return replica.durable();
            } catch (BackendException.Closed e) {
                if (replica == currentReplica.get()) {
                    throw e;
                }
            }
        }
    }

    private void flushPatiently(Replica replica) {
        patiently(replica::flush);
    }

    /**
     * Retries the action while the disk is full. Reads continue and writes are rejected in the meantime.
     *
     * @param act must be idempotent
     */
    void patiently(Runnable act) {
        while (true) {
            try {
                act.run();
                noteRecovered();
                return;
            } catch (BackendException.NoSpace e) {
                hamper(String.valueOf(e.getMessage()));
            }
        }
    }

    private synchronized void noteRecovered() {
        if (isHampered) {
            isHampered = false;
            health.recovered();
            log.atInfo().log("the store has free space again");
        }
    }

    private synchronized void noteHampered(String reason) {
        if (!isHampered) {
            isHampered = true;
            log.atError()
                    .addKeyValue("reason", reason)
                    .log("the store is out of space; rejecting writes until space is freed");
        }
        health.hampered(reason);
    }

    private void hamper(String reason) {
        noteHampered(reason);
        waiters.loseAll(reason);
        try {
            if (health.awaitStop(RETRY_PAUSE)) {
                throw new IllegalStateException("stopped while waiting for free space: " + reason);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for free space: " + reason, e);
        }
    }

    /** Entries that are not flushed now are replayed from the Raft log at the next start. */
    @Override
    public void close() {
        schedule.close(() -> {
            try {
                currentReplica.get().flush();
            } catch (RuntimeException e) {
                log.atWarn()
                        .setCause(e)
                        .log("failed to flush the last changes; they are replayed from the Raft log at the next start");
            }
        });
    }
}
