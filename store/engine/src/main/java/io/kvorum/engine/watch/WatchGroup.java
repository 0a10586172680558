package io.kvorum.engine.watch;

import io.kvorum.model.Revision;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.function.Consumer;

/**
 * Multiplexes many watches on one reading thread, so that a change that matches thousands of them wakes only one thread. Any thread may
 * open and close watches. A lagging watch reads one chunk of history per turn and does not block the others.
 *
 * @param <T> the owner of a watch
 */
public final class WatchGroup<T> implements Watches<T> {
    /** The number of ready watches that are drained at a time, because draining blocks publishing. */
    private static final int TAKEN_AT_ONCE = 64;

    /**
     * The maximum number of queued events, regardless of their size. Above this limit, watches read the events from the history instead.
     */
    private static final int MAX_WAITING_EVENTS = 100_000;

    private final WatchHub hub;
    private final Consumer<WatchRequest> check;
    private final Condition signal;
    /** Guarded by the hub's lock, like all following fields except the updates that the reader has taken. */
    private final ArrayDeque<Place> ready = new ArrayDeque<>();

    private final Set<Place> places = new LinkedHashSet<>();
    private int waitingEvents;
    private boolean isClosed;
    /** Used only by the reader. */
    private final ArrayDeque<Taken<T>> taken = new ArrayDeque<>();

    /** @param check rejects invalid watch requests */
    public WatchGroup(WatchHub hub, Consumer<WatchRequest> check) {
        this.hub = hub;
        this.check = check;
        this.signal = hub.lock().newCondition();
    }

    /** An update that was taken from a watch. If the update is absent, the watch is lagging and must read the history itself. */
    private record Taken<T>(WatchGroup<T>.Place place, Optional<WatchUpdate<T>> news) {}

    /** The queue entry of one watch, which is queued at most once. */
    private final class Place implements WatchSignal, OpenWatch {
        private final T reader;
        private final Watcher watcher;
        private boolean isReady;

        private Place(T reader, WatchRequest request) {
            this.reader = reader;
            this.watcher = hub.open(request, this);
        }

        @Override
        public void ring() {
            if (!isReady) {
                isReady = true;
                ready.add(this);
                signal.signal();
            }
        }

        @Override
        public boolean hasSpace() {
            return waitingEvents < MAX_WAITING_EVENTS;
        }

        @Override
        public void grew(int events) {
            waitingEvents += events;
        }

        /** Takes this watch's pending update for the reader, or schedules a history read if the watch lags. Requires the hub's lock. */
        private void takeTurn() {
            isReady = false;
            if (watcher.isClosed()) {
                return;
            }
            Optional<Revision> overtakenBy = watcher.overtakenBy();
            if (overtakenBy.isPresent()) {
                taken.add(new Taken<>(this, Optional.of(new WatchUpdate.Overtaken<>(reader, overtakenBy.get()))));
            } else if (watcher.isLagging()) {
                taken.add(new Taken<>(this, Optional.empty()));
            } else {
                watcher.take()
                        .ifPresent(batch ->
                                taken.add(new Taken<>(this, Optional.of(new WatchUpdate.Happened<>(reader, batch)))));
                ringUnlessIdle();
            }
        }

        private void ringUnlessIdle() {
            if (!watcher.isClosed() && !watcher.isIdle()) {
                ring();
            }
        }

        /** Reads the next chunk of history. A watch that still lags then moves to the end of the queue. */
        private Optional<WatchUpdate<T>> readOn() {
            try {
                return watcher.readOn().map(batch -> new WatchUpdate.Happened<>(reader, watcher.completed(batch)));
            } catch (StoreException.Compacted e) {
                return Optional.of(new WatchUpdate.Overtaken<>(reader, e.compacted()));
            } finally {
                locked(this::ringUnlessIdle);
            }
        }

        private WatchUpdate<T> completed(WatchUpdate<T> news) {
            return switch (news) {
                case WatchUpdate.Happened<T> happened ->
                    new WatchUpdate.Happened<>(reader, watcher.completed(happened.batch()));
                case WatchUpdate.Overtaken<T> overtaken -> overtaken;
            };
        }

        @Override
        public void requestProgress() {
            watcher.requestProgress();
        }

        @Override
        public void close() {
            locked(() -> {
                places.remove(this);
                watcher.close();
            });
        }
    }

    private void locked(Runnable act) {
        hub.lock().lock();
        try {
            act.run();
        } finally {
            hub.lock().unlock();
        }
    }

    @Override
    public OpenWatch open(WatchRequest request, T reader) {
        check.accept(request);
        hub.lock().lock();
        try {
            if (isClosed) {
                throw new StoreException.Stopped("the watches are closed");
            }
            Place place = new Place(reader, request);
            places.add(place);
            place.ringUnlessIdle();
            return place;
        } finally {
            hub.lock().unlock();
        }
    }

    @Override
    public Optional<WatchUpdate<T>> next(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        do {
            while (!taken.isEmpty()) {
                Taken<T> next = taken.remove();
                Optional<WatchUpdate<T>> news =
                        next.news().map(next.place()::completed).or(next.place()::readOn);
                if (news.isPresent()) {
                    return news;
                }
            }
        } while (takeTurns(deadline));
        return Optional.empty();
    }

    /** Waits for ready watches and takes their updates. Returns true if a watch was ready before the deadline. */
    private boolean takeTurns(long deadline) throws InterruptedException {
        hub.lock().lock();
        try {
            rejectIfOver();
            while (ready.isEmpty()) {
                long left = deadline - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                signal.awaitNanos(left);
                rejectIfOver();
            }
            for (int i = Math.min(TAKEN_AT_ONCE, ready.size()); i > 0; i--) {
                ready.remove().takeTurn();
            }
            return true;
        } finally {
            hub.lock().unlock();
        }
    }

    private void rejectIfOver() {
        hub.health().rejectReadsIfStopped();
        if (isClosed) {
            throw new StoreException.Stopped("the watches are closed");
        }
    }

    @Override
    public void close() {
        locked(() -> {
            isClosed = true;
            places.forEach(place -> place.watcher.close());
            places.clear();
            signal.signalAll();
        });
    }
}
