package io.kvorum.engine.watch;

import io.kvorum.model.Revision;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchBatch;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Condition;

/** A single watch with its own reading thread. */
public final class SingleWatch implements WatchStream, WatchSignal {
    private final WatchHub hub;
    private final Condition signal;
    private final Watcher watcher;

    public SingleWatch(WatchHub hub, WatchRequest request) {
        this.hub = hub;
        this.signal = hub.lock().newCondition();
        this.watcher = hub.open(request, this);
    }

    @Override
    public void ring() {
        signal.signal();
    }

    @Override
    public boolean hasSpace() {
        return true;
    }

    @Override
    public void grew(int events) {
        // A single watch needs no limit beyond the watcher's own.
    }

    @Override
    public Optional<WatchBatch> next(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            Optional<WatchBatch> handed = takeHanded(deadline);
            if (handed.isPresent()) {
                return handed.map(watcher::completed);
            }
            Optional<WatchBatch> found = watcher.readOn();
            if (found.isPresent()) {
                return found.map(watcher::completed);
            }
            if (deadline - System.nanoTime() <= 0) {
                return Optional.empty();
            }
        }
    }

    /** Waits until events are delivered, the deadline passes or the watch starts lagging. */
    private Optional<WatchBatch> takeHanded(long deadline) throws InterruptedException {
        hub.lock().lock();
        try {
            rejectIfOver();
            while (watcher.isIdle()) {
                long left = deadline - System.nanoTime();
                if (left <= 0) {
                    break;
                }
                signal.awaitNanos(left);
                rejectIfOver();
            }
            return watcher.take();
        } finally {
            hub.lock().unlock();
        }
    }

    private void rejectIfOver() {
        hub.health().rejectReadsIfStopped();
        if (watcher.isClosed()) {
            throw new StoreException.Stopped("the watch is closed");
        }
        Optional<Revision> overtakenBy = watcher.overtakenBy();
        if (overtakenBy.isPresent()) {
            throw new StoreException.Compacted(overtakenBy.get());
        }
    }

    @Override
    public void requestProgress() {
        watcher.requestProgress();
    }

    @Override
    public void close() {
        watcher.close();
    }
}
