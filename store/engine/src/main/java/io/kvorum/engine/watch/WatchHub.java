package io.kvorum.engine.watch;

import io.kvorum.engine.state.Health;
import io.kvorum.engine.state.Replica;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import io.kvorum.store.WatchRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Delivers new revisions to watchers. The applying thread publishes revisions, and each watcher's reading thread consumes them. A synced
 * watcher receives its matching events; a lagging watcher reads at its own pace from the in-memory ring of recent events or from disk.
 * The hub never waits for a watcher.
 */
public final class WatchHub {
    /** The number of revisions in the ring that a lagging watcher scans at a time. */
    private static final int PAGES_AT_A_TIME = 512;

    private final ReentrantLock lock = new ReentrantLock();
    private final EventRing ring;
    private final WatcherIndex<Watcher> watchers = new WatcherIndex<>();
    private final Supplier<Replica> replica;
    private final Health health;
    private Revision newest;

    public WatchHub(long historyBytes, Supplier<Replica> replica, Health health) {
        this.replica = replica;
        this.health = health;
        this.newest = replica.get().newest();
        this.ring = new EventRing(historyBytes, newest);
    }

    /** @param inbox is notified when the watch has something to read */
    Watcher open(WatchRequest request, WatchSignal inbox) {
        lock.lock();
        try {
            boolean startsNow = request.start().equals(Revision.ZERO);
            long start = startsNow ? newest.value() + 1 : request.start().value();
            Watcher watcher = new Watcher(this, request, start, inbox);
            watchers.add(request.range(), watcher);
            return watcher;
        } finally {
            lock.unlock();
        }
    }

    /** Publishes the events. The applying thread calls this once the revisions are visible to readers. */
    public void publish(List<RevisionEvents> pages) {
        lock.lock();
        try {
            for (RevisionEvents page : pages) {
                ring.add(page);
                newest = page.revision();
                for (Event event : page.events()) {
                    // shared by all watchers, so that a sender can encode it once
                    Event bare = event.withoutPrevious();
                    watchers.forEachWatching(event.now().key(), watcher -> watcher.hand(page.revision(), event, bare));
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** Handles a replaced state: each watcher continues from the new history or fails as compacted. */
    public void restart() {
        lock.lock();
        try {
            Revision before = newest;
            newest = replica.get().newest();
            ring.restart(newest);
            watchers.all().forEach(watcher -> watcher.fallBehind(before, newest));
        } finally {
            lock.unlock();
        }
    }

    /** Wakes all waiting readers after the store has stopped. */
    public void stop() {
        lock.lock();
        try {
            watchers.all().forEach(Watcher::wake);
        } finally {
            lock.unlock();
        }
    }

    void leave(Watcher watcher) {
        lock.lock();
        try {
            watchers.remove(watcher.range(), watcher);
            watcher.wake();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the events of each revision, starting at the given one, or empty if that revision is no longer in memory. */
    Optional<List<RevisionEvents>> recent(long from) {
        lock.lock();
        try {
            return from < ring.first() ? Optional.empty() : Optional.of(ring.from(from, PAGES_AT_A_TIME));
        } finally {
            lock.unlock();
        }
    }

    ReentrantLock lock() {
        return lock;
    }

    /** Returns the newest revision. Requires the hub's lock. */
    Revision newest() {
        return newest;
    }

    Replica replica() {
        return replica.get();
    }

    Health health() {
        return health;
    }
}
