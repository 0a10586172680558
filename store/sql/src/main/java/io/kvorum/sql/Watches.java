package io.kvorum.sql;

import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import io.kvorum.sql.table.Row;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchBatch;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Delivers new revisions to watchers. Each watcher reads at its own pace, from memory or, if it lags, from the table, and is woken only
 * by changes in its range. Publishing never waits for a watcher.
 */
final class Watches {
    private static final long MAX_BYTES_A_BATCH = 1 << 20;

    private final ReentrantLock lock = new ReentrantLock();
    private final Set<Watch> watches = new LinkedHashSet<>();
    private final RecentEvents recent;
    private final History history;
    private long newest;

    Watches(long historyBytes, long newest, History history) {
        this.recent = new RecentEvents(historyBytes, newest);
        this.newest = newest;
        this.history = history;
    }

    /** The history that is no longer in memory. */
    interface History {
        /** Reads the events of whole revisions after {@code behind}, up to at most {@code upTo}. */
        RecentEvents.Stretch read(KeyRange range, long behind, long upTo);

        long compacted();

        /** @throws StoreException.Stopped if the store has stopped serving requests */
        void rejectIfStopped();
    }

    /** Publishes the rows. Called in revision order, once they are visible to readers. */
    void publish(List<Row> rows, List<Integer> ends, long nowNewest) {
        lock.lock();
        try {
            boolean isNext = rows.isEmpty() || rows.getFirst().id() == newest + 1;
            if (!isNext || nowNewest - newest != rows.size()) {
                // there is a gap, from other servers' rows or internal ones: watchers read the table
                recent.restart(nowNewest);
                watches.forEach(watch -> watch.wake(newest + 1, nowNewest));
            } else {
                int transaction = 0;
                for (int i = 0; i < rows.size(); i++) {
                    boolean isEnd = ends.get(transaction) == i + 1;
                    transaction += isEnd ? 1 : 0;
                    Event event = rows.get(i).toEvent();
                    recent.add(event, isEnd);
                    wakeWatching(event);
                }
            }
            newest = nowNewest;
        } finally {
            lock.unlock();
        }
    }

    private void wakeWatching(Event event) {
        long revision = event.now().modified().value();
        for (Watch watch : watches) {
            if (watch.request.range().contains(event.now().key())) {
                watch.wake(revision, revision);
            }
        }
    }

    WatchStream open(WatchRequest request) {
        lock.lock();
        try {
            Watch watch = new Watch(request);
            watches.add(watch);
            return watch;
        } finally {
            lock.unlock();
        }
    }

    /** Wakes all waiting readers after the store has stopped. */
    void stop() {
        lock.lock();
        try {
            watches.forEach(watch -> watch.signal.signalAll());
        } finally {
            lock.unlock();
        }
    }

    /** One watch. The lock guards all mutable fields. */
    private final class Watch implements WatchStream {
        private final WatchRequest request;
        private final Condition signal = lock.newCondition();
        /** All events before this revision are delivered. */
        private long next;

        /** True if there may be events at or after {@link #next}. */
        private boolean hasNews;

        private boolean wantsProgress;
        private boolean isClosed;
        private long reported;

        private Watch(WatchRequest request) {
            this.request = request;
            this.next = request.start().equals(Revision.ZERO)
                    ? newest + 1
                    : request.start().value();
            this.reported = next - 1;
            this.hasNews = next <= newest;
        }

        /** Signals that there may be events between the two revisions. The watch's start revision may lie between them. */
        private void wake(long first, long last) {
            if (!hasNews && next <= last) {
                next = Math.max(next, first);
                hasNews = true;
                signal.signalAll();
            }
        }

        @Override
        public Optional<WatchBatch> next(Duration timeout) throws InterruptedException {
            long deadline = System.nanoTime() + timeout.toNanos();
            while (true) {
                Found found = await(deadline);
                if (!found.isBehind()) {
                    return Optional.ofNullable(found.batch());
                }
                Optional<WatchBatch> batch = readBehind(found.from(), found.newest());
                if (batch.isPresent()) {
                    return batch;
                }
            }
        }

        /**
         * The result of a poll.
         *
         * @param isBehind whether the reader must read a range of revisions from the table
         */
        private record Found(
                boolean isBehind,
                long from,
                long newest,
                @Nullable WatchBatch batch) {}

        /** Waits for events or the deadline, and then reports the progress. */
        private Found await(long deadline) throws InterruptedException {
            lock.lock();
            try {
                rejectIfOver();
                while (!hasNews && !owesProgress()) {
                    long left = deadline - System.nanoTime();
                    if (left <= 0) {
                        break;
                    }
                    signal.awaitNanos(left);
                    rejectIfOver();
                }
                if (!hasNews) {
                    return new Found(
                            false, next, newest, reported < newest || owesProgress() ? batch(newest, List.of()) : null);
                }
                Optional<RecentEvents.Stretch> stretch = recent.from(next, request.range(), MAX_BYTES_A_BATCH);
                return stretch.map(read -> new Found(false, next, newest, advance(read)))
                        .orElseGet(() -> new Found(true, next, newest, null));
            } finally {
                lock.unlock();
            }
        }

        private void rejectIfOver() {
            history.rejectIfStopped();
            if (isClosed) {
                throw new StoreException.Stopped("the watch is closed");
            }
        }

        /**
         * Returns true if a progress notification is due. A watch that starts at a future revision reports no progress yet, because an
         * earlier revision would move the client backwards.
         */
        private boolean owesProgress() {
            return wantsProgress && newest >= reported;
        }

        private Optional<WatchBatch> readBehind(long from, long upTo) {
            rejectCompacted(from);
            RecentEvents.Stretch read = history.read(request.range(), from - 1, upTo);
            rejectCompacted(from);
            lock.lock();
            try {
                WatchBatch batch = advance(read);
                return batch.events().isEmpty() && hasNews ? Optional.empty() : Optional.of(batch);
            } finally {
                lock.unlock();
            }
        }

        private void rejectCompacted(long from) {
            long compacted = history.compacted();
            if (from < compacted) {
                throw new StoreException.Compacted(new Revision(compacted));
            }
        }

        private WatchBatch advance(RecentEvents.Stretch read) {
            next = read.upTo() + 1;
            hasNews = next <= newest;
            return batch(read.upTo(), read.events());
        }

        private WatchBatch batch(long upTo, List<Event> events) {
            wantsProgress = false;
            reported = upTo;
            next = Math.max(next, upTo + 1);
            return new WatchBatch(
                    new Revision(upTo),
                    request.wantsPrevious()
                            ? events
                            : events.stream().map(Event::withoutPrevious).toList());
        }

        @Override
        public void requestProgress() {
            lock.lock();
            try {
                wantsProgress = true;
                signal.signalAll();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void close() {
            lock.lock();
            try {
                isClosed = true;
                watches.remove(this);
                signal.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }
}
