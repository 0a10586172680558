package io.kvorum.sql;

import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Event;
import io.kvorum.sql.dialect.NotThePrimary;
import io.kvorum.sql.table.KineTable;
import io.kvorum.sql.table.ReaderPool;
import io.kvorum.sql.table.Row;
import io.kvorum.sql.table.SeenChange;
import io.kvorum.store.StoreException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the changes of the table to this server's watchers. Thread-safe. One thread at a time reads other servers' writes, with the
 * lock held, because watchers must get events in revision order.
 */
final class ChangeFeed {
    private static final int ROWS_AT_A_TIME = 500;
    private static final long MAX_BYTES_A_STRETCH = 1 << 20;

    private final Database database;
    private final Watches watches;
    private final Duration timeout;
    private final ReentrantLock lock = new ReentrantLock();
    /** The start of the last complete poll, in nanoseconds. Guarded by the lock. */
    private long lookedAt = System.nanoTime();

    /** The last change delivered to watchers; null before the first. */
    private volatile @Nullable Row last;

    private volatile @Nullable Consumer<SeenChange> listener;

    /** True from a poll that did not find what this server has seen, until one does. */
    private volatile boolean isInDoubt;

    private volatile long newest;
    /** The compaction revision; never greater than {@link #newest}. */
    private volatile long compacted;

    ChangeFeed(Database database, SqlSettings settings, long newest, long compacted) {
        this.database = database;
        this.timeout = settings.requestDeadline();
        this.newest = newest;
        this.compacted = compacted;
        this.watches = new Watches(settings.historyBytes(), newest, new TableHistory());
    }

    long newest() {
        return newest;
    }

    long compacted() {
        return compacted;
    }

    /** Returns the last change that this server has seen, or empty before the first change. */
    Optional<SeenChange> lastSeen() {
        return Optional.ofNullable(last).map(SeenChange::of);
    }

    void onSeen(Consumer<SeenChange> listener) {
        this.listener = listener;
    }

    /** Returns true if the database may have lost changes that this server has seen, which only the writer can establish. */
    boolean isInDoubt() {
        return isInDoubt;
    }

    /** Reads rows up to a revision that this server has seen. Another server may have deleted some, so check {@link #compacted()} afterwards. */
    <T> T readHistory(long upTo, ReaderPool.Look<T> look) {
        record Found<A>(A answer, long compacted) {}
        Found<T> found = database.read(table -> {
            table.requireRevision(upTo);
            return new Found<>(look.at(table), table.position(upTo).compacted());
        });
        if (found.compacted() > compacted) {
            lookForNews();
        }
        return found.answer();
    }

    Watches watches() {
        return watches;
    }

    /** Publishes this server's committed writes. */
    void committed(BatchTransaction turn) {
        lock.lock();
        try {
            learnCompacted(turn.compacted());
            if (newest < turn.before()) {
                readOn(turn.before());
            }
            // a poll may already have published these rows
            if (newest < turn.newest()) {
                newest = turn.newest();
                remember(turn.rows());
                watches.publish(turn.rows(), turn.ends(), turn.newest());
            }
        } finally {
            lock.unlock();
        }
    }

    private void remember(List<Row> rows) {
        if (rows.isEmpty()) {
            return;
        }
        last = rows.getLast();
        Consumer<SeenChange> current = listener;
        if (current != null) {
            current.accept(SeenChange.of(rows.getLast()));
        }
    }

    /**
     * Polls for other servers' writes. On return, everything committed before the call has been seen. Concurrent callers share the next
     * poll.
     */
    void lookForNews() {
        long asked = System.nanoTime();
        awaitTurn();
        try {
            if (lookedAt - asked <= 0) {
                long began = System.nanoTime();
                look();
                lookedAt = began;
            }
        } finally {
            lock.unlock();
        }
    }

    private void awaitTurn() {
        try {
            if (!lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new StoreException.TimedOut("polling the database", timeout);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.Busy();
        }
    }

    private void look() {
        KineTable.Position position = database.read(table -> {
            KineTable.Position found = table.position(newest);
            if (found.isReadOnly()) {
                throw NotThePrimary.readOnly();
            }
            return found;
        });
        // a write must not be visible before it is durable
        database.sync();
        learnCompacted(position.compacted());
        readOn(position.newest());
    }

    /** Skips compacted history that this server has not seen. Watchers that need it fail as compacted. */
    private void learnCompacted(long upTo) {
        boolean isBehind = newest < upTo;
        newest = Math.max(newest, upTo);
        compacted = Math.max(compacted, upTo);
        if (isBehind) {
            isInDoubt = false;
            watches.publish(List.of(), List.of(), upTo);
        }
    }

    /** Advances only to rows that it has read, and past missing IDs only if no row was deleted or is still to arrive there. */
    private void readOn(long upTo) {
        while (newest < upTo) {
            Next next = database.read(table -> next(table, upTo));
            isInDoubt = false;
            if (next.compacted() > newest) {
                learnCompacted(next.compacted());
            } else {
                List<Row> rows = next.changes().rows();
                newest = next.changes().upTo();
                remember(rows);
                watches.publish(
                        rows, IntStream.rangeClosed(1, rows.size()).boxed().toList(), newest);
            }
        }
    }

    private record Next(KineTable.Changes changes, long compacted) {}

    private Next next(KineTable table, long upTo) throws SQLException {
        table.requireRevision(upTo);
        KineTable.Changes changes = table.changes(newest, upTo, ROWS_AT_A_TIME);
        boolean hasGaps = changes.count() < changes.upTo() - newest;
        // The address may now lead to a promoted replica, in which other servers have reused the revisions that it
        // missed.
        SeenChange seen = lastSeen().orElse(null);
        boolean continues = seen == null || !seen.isMissing(table, compacted);
        if (continues && !hasGaps) {
            return new Next(changes, compacted);
        }
        long deletedUpTo = table.position(upTo).compacted();
        if (!continues && seen != null && seen.isMissing(table, deletedUpTo)) {
            isInDoubt = true;
            throw NotThePrimary.lacking(seen.revision());
        }
        return new Next(changes, deletedUpTo);
    }

    /** The history that lagging watchers read from the table. */
    private final class TableHistory implements Watches.History {
        @Override
        public RecentEvents.Stretch read(KeyRange range, long behind, long upTo) {
            return readHistory(upTo, table -> stretch(table, range, behind, upTo));
        }

        @Override
        public long compacted() {
            return compacted;
        }

        /** @throws StoreException.Stopped if the store has stopped serving requests */
        @Override
        public void rejectIfStopped() {
            database.rejectIfStopped();
        }
    }

    private static RecentEvents.Stretch stretch(KineTable table, KeyRange range, long behind, long upTo)
            throws SQLException {
        List<Event> events = new ArrayList<>();
        long bytes = 0;
        long at = behind;
        while (at < upTo && bytes < MAX_BYTES_A_STRETCH) {
            KineTable.Changes changes = table.changes(at, upTo, ROWS_AT_A_TIME);
            for (Row row : changes.rows()) {
                if (range.contains(row.key())) {
                    events.add(row.toEvent());
                    bytes += row.value().length() + row.oldBytes();
                }
            }
            at = changes.upTo();
        }
        return new RecentEvents.Stretch(at, events);
    }
}
