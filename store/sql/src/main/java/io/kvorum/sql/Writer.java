package io.kvorum.sql;

import io.kvorum.model.Key;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.sql.dialect.Dialect;
import io.kvorum.sql.table.KineTable;
import io.kvorum.sql.table.SeenChange;
import io.kvorum.store.StopKey;
import io.kvorum.store.StoreException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single writing thread. Writes wait in a bounded queue and are batched into one database transaction, so that they share its
 * statements and one sync. Each write then gets its own response.
 */
final class Writer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Writer.class);
    private static final int MAX_AT_ONCE = 256;
    private static final int MANY = 16;
    /** The last transaction's duration is divided by this number to get the time to wait for more writes. */
    private static final int TIMEOUT = 8;

    private final Dialect dialect;
    private final Database database;
    private final ChangeFeed feed;
    private final Commits commits;
    private final InstantSource clock;
    private final Duration deadline;
    private final Quota quota;
    private final BlockingQueue<PendingWrite<?>> queue;
    private final BackgroundTask task = BackgroundTask.named("sql-writer")
            .backoff(Duration.ofMillis(1), Duration.ofMillis(100))
            .deadline(Duration.ofMinutes(15))
            .onPlatformThread()
            .uninterruptible()
            .build(this::writeQueued);
    /** Held while the connection is in use, so that {@link #close} never closes it during a transaction. */
    private final ReentrantLock writing = new ReentrantLock();
    /** Null while there is no connection. This and the following fields are guarded by {@link #writing}. */
    private @Nullable KineTable table;

    private long newest;
    private long compacted;
    private int lastSize;
    private long lastTookNanos;

    /** True if the table may contain rows that this server has not seen. */
    private boolean isUnsure;

    /** True from a reconnect until the next commit. A new connection may lead to a restored database or to a replica that lagged. */
    private boolean hasReconnected;

    private volatile @Nullable StopKey stopKey;

    /** @param table has a connection without auto-commit; the writer closes it */
    Writer(KineTable table, Database database, ChangeFeed feed, InstantSource clock, SqlSettings settings) {
        this.table = table;
        this.dialect = table.dialect();
        this.database = database;
        this.feed = feed;
        this.commits = new Commits(database, feed);
        this.newest = feed.newest();
        this.compacted = feed.compacted();
        this.clock = clock;
        this.deadline = settings.requestDeadline();
        this.quota = new Quota(settings.quotaBytes());
        this.queue = new ArrayBlockingQueue<>(settings.maxWaitingRequests());
    }

    void start() {
        commits.start();
        task.start();
    }

    /** See {@link SqlStore#stopIfPresent}. Election steps are writes, so an idle server stops too. */
    void stopIfPresent(Key key, String reason) {
        stopKey = new StopKey(key, reason);
    }

    /** Runs the write and blocks until it is durable. */
    <T> T write(BatchTransaction.Work<T> work) {
        return write(work, deadline);
    }

    /** @param timeout the time after which the write is abandoned, unless it has started */
    <T> T write(BatchTransaction.Work<T> work, Duration timeout) {
        PendingWrite<T> waiting = new PendingWrite<>(work);
        if (task.isClosed()) {
            throw closed();
        }
        if (!queue.offer(waiting)) {
            throw new StoreException.Busy();
        }
        if (task.isClosed() && queue.remove(waiting)) {
            throw closed();
        }
        task.wake();
        try {
            return waiting.await(timeout);
        } catch (TimeoutException e) {
            if (queue.remove(waiting)) {
                throw new StoreException.Busy();
            }
            throw new StoreException.TimedOut("a write", timeout);
        }
    }

    private static StoreException closed() {
        return new StoreException.Stopped("it is closed");
    }

    private void writeQueued() throws InterruptedException {
        writing.lock();
        try {
            while (!task.isClosed() && !queue.isEmpty()) {
                writeGroup();
                task.progressed();
            }
        } finally {
            if (task.isClosed()) {
                end(); // close() may have stopped waiting for the lock
            }
            writing.unlock();
        }
    }

    private void writeGroup() throws InterruptedException {
        List<PendingWrite<?>> group = new ArrayList<>();
        try {
            gather(group);
            long began = System.nanoTime();
            writeTogether(group);
            lastTookNanos = System.nanoTime() - began;
            lastSize = group.size();
        } catch (InterruptedException | RuntimeException | Error e) {
            isUnsure = true;
            tellAll(group, new StoreException.OutcomeUnknown(String.valueOf(e)));
            rollBack(true);
            throw e;
        }
    }

    private void end() {
        KineTable now = table;
        if (now != null && !isUnsure) {
            try {
                dialect.endWriting(now.connection(), newest);
            } catch (SQLException e) {
                LOG.atDebug().addKeyValue("reason", e.getMessage()).log("failed to clean up the database at shutdown");
            }
        }
        disconnect();
    }

    /**
     * Waits briefly for clients that just got a response and will write again. Otherwise, every second sync of a slow disk would serve
     * only the fastest client.
     */
    private void gather(List<PendingWrite<?>> group) throws InterruptedException {
        if (queue.drainTo(group, 1) == 0) {
            return; // the only write has timed out
        }
        int most = share(1 + queue.size() + commits.clients());
        queue.drainTo(group, most - 1);
        long deadline = System.nanoTime() + lastTookNanos / TIMEOUT;
        while (group.size() < Math.min(lastSize, most)) {
            PendingWrite<?> next = queue.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next == null) {
                return;
            }
            group.add(next);
            queue.drainTo(group, most - group.size());
        }
    }

    /**
     * Returns the maximum number of writes in one transaction. With many clients on an unshared database, a transaction takes half of
     * them, so that one half writes while the other half's writes are synced. With few clients, it takes all of them, because avoiding a
     * sync gains more.
     */
    private int share(int clients) {
        return clients < MANY || dialect.isShared() ? MAX_AT_ONCE : Math.min(MAX_AT_ONCE, (clients + 1) / 2);
    }

    private void writeTogether(List<PendingWrite<?>> group) {
        if (group.stream().allMatch(PendingWrite::isGivenUp)) {
            return;
        }
        try {
            database.asks();
            write(group, connected());
        } catch (SQLException e) {
            StoreException rejection = database.rejection(e);
            Dialect.Failure failure = dialect.failure(e);
            boolean isAway = failure == Dialect.Failure.AWAY;
            rollBack(isAway);
            if (group.size() == 1 || isAway || failure == Dialect.Failure.LOCKED) {
                tellAll(group, rejection);
            } else {
                // one write may be the cause: retry each separately
                group.forEach(waiting -> writeTogether(List.of(waiting)));
            }
        }
    }

    private KineTable connected() throws SQLException {
        KineTable now = table;
        if (now == null) {
            now = new KineTable(dialect.connect(), dialect);
            // assigned first, so that a failure closes the connection: SQLite's driver takes the write lock
            // immediately
            table = now;
            hasReconnected = true;
            database.closeReaders();
            now.connection().setAutoCommit(false);
        }
        return now;
    }

    private void write(List<PendingWrite<?>> group, KineTable now) throws SQLException {
        dialect.beginWriting(now.connection());
        boolean mustLook = isUnsure || dialect.isShared();
        BatchTransaction turn = new BatchTransaction(
                now, quota, clock.millis(), mustLook ? now.newest() : newest, mustLook ? now.compacted() : compacted);
        StopKey stop = stopKey;
        if (dialect.isRemote()) {
            turn.readAhead(keys(group, stop));
        }
        if (stop != null && turn.exists(stop.key())) {
            database.stop(stop.reason());
            rollBack(false);
            tellAll(group, new StoreException.Stopped(stop.reason()));
            return;
        }
        if (dialect.isShared() && (hasReconnected || feed.isInDoubt() || turn.newest() < feed.newest())) {
            skipLostRevisions(turn);
        }
        for (PendingWrite<?> waiting : group) {
            if (!waiting.isGivenUp()) {
                waiting.run(turn);
            }
        }
        if (!turn.rows().isEmpty()) {
            dialect.added(turn.table().connection(), turn.newest());
        }
        if (commit(group, now)) {
            database.answered();
            isUnsure = false;
            hasReconnected = false;
            newest = turn.newest();
            compacted = turn.compacted();
            // the data that the transaction read may come from a commit that was not synced
            boolean mustSync = now.takeWritten() || mustLook;
            if (!turn.rows().isEmpty()) {
                database.written();
            }
            commits.add(new Commits.Commit(turn, mustSync, group), !dialect.isShared() && !queue.isEmpty());
        }
    }

    /**
     * Skips the revisions that a restored database has lost, before any client's write can reuse one of them. Election steps are writes,
     * so an idle server does this within a second too.
     */
    private void skipLostRevisions(BatchTransaction turn) throws SQLException {
        // Any checksum shows that a revision beyond the table's newest is missing.
        Optional<SeenChange> seen =
                turn.newest() < feed.newest() ? Optional.of(new SeenChange(feed.newest(), 0)) : feed.lastSeen();
        if (seen.isPresent()) {
            new RevisionBump(seen.get()).in(turn);
        }
    }

    private static Set<Key> keys(List<PendingWrite<?>> group, @Nullable StopKey stop) {
        Set<Key> keys = new LinkedHashSet<>();
        if (stop != null) {
            keys.add(stop.key());
        }
        for (PendingWrite<?> waiting : group) {
            if (!waiting.isGivenUp()) {
                keys.addAll(waiting.keys());
            }
        }
        return keys;
    }

    /** @return false if the outcome is unknown, which has then been reported to the group */
    private boolean commit(List<PendingWrite<?>> group, KineTable now) throws SQLException {
        try {
            now.connection().commit();
            return true;
        } catch (SQLException e) {
            return switch (dialect.failure(e)) {
                case FULL, CONFLICT -> throw e;
                // the commit may have succeeded: SQLite's driver also starts the next transaction here, and only that
                // step may have failed to get the lock
                case LOCKED, DAMAGED, AWAY, OTHER -> {
                    isUnsure = true;
                    database.rejection(e);
                    rollBack(true);
                    tellAll(group, new StoreException.OutcomeUnknown(String.valueOf(e.getMessage())));
                    yield false;
                }
            };
        }
    }

    /** @param isOver whether the connection must be discarded */
    private void rollBack(boolean isOver) {
        KineTable now = table;
        if (now == null) {
            return;
        }
        try {
            now.connection().rollback();
        } catch (SQLException e) {
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("failed to roll back a transaction");
            disconnect();
        }
        if (isOver) {
            disconnect();
        }
    }

    private void disconnect() {
        if (table != null) {
            table.closeQuietly();
            table = null;
        }
    }

    private static void tellAll(List<PendingWrite<?>> group, StoreException reason) {
        group.forEach(waiting -> waiting.fail(reason));
    }

    /** Syncs the last commit and rejects the writes that are still queued. */
    @Override
    public void close() {
        task.cancel();
        try {
            if (writing.tryLock(deadline.toNanos(), TimeUnit.NANOSECONDS)) {
                try {
                    end();
                } finally {
                    writing.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        commits.close();
        List<PendingWrite<?>> left = new ArrayList<>();
        queue.drainTo(left);
        tellAll(left, closed());
    }
}
