package io.kvorum.sql;

import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Event;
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

    /** True if the table was found to be behind what this server has seen. */
    private volatile boolean sawLess;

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

    /** Returns true if the last poll found an older revision than this server had already seen. */
    boolean sawLess() {
        return sawLess;
    }

    /** Reads rows of old revisions. Another server may have deleted some, so check {@link #compacted()} afterwards. */
    <T> T readHistory(ReaderPool.Look<T> look) {
        record Found<A>(A answer, long compacted) {}
        Found<T> found = database.read(table -> new Found<>(look.at(table), table.compacted()));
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
        record Marks(long newest, long compacted) {}
        Marks marks = database.read(table -> new Marks(table.newest(), table.compacted()));
        // a write must not be visible before it is durable
        database.sync();
        sawLess = marks.newest() < newest;
        learnCompacted(marks.compacted());
        readOn(marks.newest());
    }

    /** Skips compacted history that this server has not seen. Watchers that need it fail as compacted. */
    private void learnCompacted(long upTo) {
        boolean isBehind = newest < upTo;
        newest = Math.max(newest, upTo);
        compacted = Math.max(compacted, upTo);
        if (isBehind) {
            watches.publish(List.of(), List.of(), upTo);
        }
    }

    private void readOn(long upTo) {
        while (newest < upTo) {
            long behind = newest;
            KineTable.Changes changes = database.read(table -> table.changes(behind, upTo, ROWS_AT_A_TIME));
            List<Integer> ends = new ArrayList<>();
            for (int end = 1; end <= changes.rows().size(); end++) {
                ends.add(end);
            }
            newest = changes.upTo();
            remember(changes.rows());
            watches.publish(changes.rows(), ends, newest);
        }
    }

    /** The history that lagging watchers read from the table. */
    private final class TableHistory implements Watches.History {
        @Override
        public RecentEvents.Stretch read(KeyRange range, long behind, long upTo) {
            return readHistory(table -> stretch(table, range, behind, upTo));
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
