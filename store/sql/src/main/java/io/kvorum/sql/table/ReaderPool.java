package io.kvorum.sql.table;

import io.kvorum.sql.dialect.Dialect;
import io.kvorum.store.StoreException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A small pool of read connections, opened on demand. Callers wait if all are in use. Thread-safe. */
public final class ReaderPool implements AutoCloseable {
    private final Dialect dialect;
    private final Duration timeout;
    private final Semaphore permits;
    private final PageCounts pageCounts = new PageCounts();
    /** Guarded by itself. */
    private final Deque<KineTable> idle = new ArrayDeque<>();

    private boolean isClosed;
    /** Counts the calls of {@link #renew}. A connection that was in use during one is not kept. */
    private final AtomicInteger generation = new AtomicInteger();

    public ReaderPool(Dialect dialect, int most, Duration timeout) {
        this.dialect = dialect;
        this.timeout = timeout;
        this.permits = new Semaphore(most, true);
    }

    /** A read of the table. Each statement sees the data that is committed when it runs. */
    @FunctionalInterface
    public interface Look<T> {
        T at(KineTable table) throws SQLException;
    }

    public <T> T read(Look<T> look) throws SQLException {
        awaitTurn();
        int taken = generation.get();
        try {
            KineTable kept = takeIdle();
            if (kept != null) {
                try {
                    return read(look, kept, taken);
                } catch (SQLException e) {
                    if (dialect.failure(e) != Dialect.Failure.AWAY) {
                        throw e;
                    }
                    // the database may have closed all idle connections long ago: retry on a new one
                    closeIdle();
                }
            }
            return read(look, new KineTable(dialect.connect(), dialect, pageCounts), taken);
        } finally {
            permits.release();
        }
    }

    private <T> T read(Look<T> look, KineTable table, int taken) throws SQLException {
        try {
            T answer = look.at(table);
            giveBack(table, taken);
            return answer;
        } catch (SQLException | RuntimeException e) {
            table.closeQuietly();
            throw e;
        }
    }

    private void awaitTurn() {
        try {
            if (!permits.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new StoreException.Busy();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.Busy();
        }
    }

    private @Nullable KineTable takeIdle() {
        synchronized (idle) {
            if (isClosed) {
                throw new StoreException.Stopped("it is closed");
            }
            return idle.poll();
        }
    }

    private void giveBack(KineTable table, int taken) {
        synchronized (idle) {
            if (!isClosed && taken == generation.get()) {
                idle.push(table);
                return;
            }
        }
        table.closeQuietly();
    }

    /** Replaces all connections. */
    public void renew() {
        synchronized (idle) {
            closeIdle();
            generation.incrementAndGet();
        }
    }

    private void closeIdle() {
        synchronized (idle) {
            idle.forEach(KineTable::closeQuietly);
            idle.clear();
        }
    }

    @Override
    public void close() {
        synchronized (idle) {
            isClosed = true;
            closeIdle();
        }
    }
}
