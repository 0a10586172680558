package io.kvorum.registry.cache;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.LazyTimer;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All objects under one prefix of the store and their recent changes. Thread-safe; the lock is held for memory work only.
 *
 * <pre>
 *   EMPTY --load() begins--> LOADING (changes are kept aside) --loaded()--> READY --reset()--> EMPTY
 * </pre>
 */
final class ResourceCache {
    private enum Phase {
        EMPTY,
        LOADING,
        READY
    }

    /** Snapshots that paged lists continue in. A list whose snapshot is gone continues in the store, which is slower. */
    private static final int MAX_PAGED_SNAPSHOTS = 32;

    private static final Duration PAGED_SNAPSHOT_LIFETIME = Duration.ofMinutes(1);
    private static final int MAX_VALUES_ASIDE = 256;

    /** @param object null for a deletion and for a value that cannot be decoded */
    private record Update(
            Event.Type type,
            Key key,
            Revision revision,
            @Nullable CachedObject object) {}

    /** @param since the earliest revision at which the resource is known to have had the snapshot's objects */
    private record PagedSnapshot(ObjectSnapshot snapshot, Revision since, long expiresNanos) {}

    private final String resource;
    private final KeyRange range;
    private final long ringBytes;
    private final ObjectSource source;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final LazyTimer timer;
    private final ParkedWatchers parked;
    private final List<Update> aside = new ArrayList<>();
    private final Deque<PagedSnapshot> paged = new ConcurrentLinkedDeque<>();
    private Phase phase = Phase.EMPTY;
    private boolean isBeingLoaded;
    private boolean isClosed;
    private long epoch;
    /** The current objects. While the phase is LOADING, only the loading thread may use the index. */
    private volatile ObjectIndex objects;

    private ChangeRing ring;
    private Revision newest = Revision.ZERO;

    ResourceCache(ResourceType type, long ringBytes, ObjectSource source, LazyTimer timer) {
        this.timer = timer;
        this.parked = new ParkedWatchers(source);
        this.resource = type.id().qualified();
        this.range = KeyRange.prefix(Key.of(type.storagePrefix()));
        this.ringBytes = ringBytes;
        this.source = source;
        this.objects = new ObjectIndex(resource, source);
        this.ring = new ChangeRing(ringBytes, Revision.ZERO);
    }

    /** The changes that a cursor read, its new position, and the revision up to which it is complete. */
    record Reading(List<Change> changes, long position, Revision upTo) {}

    KeyRange range() {
        return range;
    }

    ObjectSource source() {
        return source;
    }

    /** Returns the index that the caller fills. Changes are kept from now on, to be applied on top of it. */
    ObjectIndex beginLoading() {
        return locked(() -> {
            phase = Phase.LOADING;
            aside.clear();
            nextEpoch();
            objects = new ObjectIndex(resource, source);
            return objects;
        });
    }

    /** @return false if the cache was reset meanwhile, so that loading must restart */
    boolean loaded(ObjectIndex loaded, Revision at) {
        return locked(() -> {
            if (!objects.equals(loaded)) {
                return false;
            }
            newest = at;
            ring = new ChangeRing(ringBytes, at);
            phase = Phase.READY;
            List<Thread> woken = new ArrayList<>();
            aside.stream().filter(update -> at.isBefore(update.revision())).forEach(update -> change(update, woken));
            woken.forEach(LockSupport::unpark);
            aside.clear();
            return true;
        });
    }

    /** The newest entry that the cache has seen, in any phase. */
    @Nullable
    CachedObject peek(Key key) {
        return objects.find(key);
    }

    ResourceUsage usage() {
        return objects.usage();
    }

    long cachedBytes() {
        return objects.cachedBytes();
    }

    /** @return false when nothing could be evicted */
    boolean evict(long bytes) {
        return locked(() -> {
            long before = objects.cachedBytes();
            for (int round = 0; round < 2 && phase == Phase.READY && objects.cachedBytes() == before; round++) {
                objects.evict(bytes);
            }
            return objects.cachedBytes() < before;
        });
    }

    /** Applies the events of whole revisions, in order. */
    void apply(List<Event> events) {
        List<Thread> woken = new ArrayList<>();
        lock.lock();
        try {
            if (phase == Phase.LOADING) {
                events.forEach(event -> keepAside(update(event)));
            } else if (phase == Phase.READY) {
                Revision known = newest;
                for (Event event : events) {
                    if (known.isBefore(event.now().modified())) {
                        change(update(event), woken);
                    }
                }
            }
        } finally {
            lock.unlock();
            woken.forEach(LockSupport::unpark);
        }
    }

    private Update update(Event event) {
        CachedObject object = event.type() == Event.Type.PUT ? source.entry(event.now()) : null;
        return new Update(
                event.type(),
                object == null ? event.now().key() : object.key(),
                event.now().modified(),
                object);
    }

    private void keepAside(Update update) {
        CachedObject object = update.object();
        if (object != null && (aside.size() > MAX_VALUES_ASIDE || object.length() > Change.MAX_KEPT_BYTES)) {
            source.evict(object);
        }
        aside.add(update);
    }

    private void change(Update update, List<Thread> woken) {
        newest = update.revision();
        CachedObject after = update.object();
        if (after == null && update.type() == Event.Type.PUT) {
            objects.markUnreadable(update.key());
            return;
        }
        CachedObject before = after == null ? objects.remove(update.key()) : objects.put(after);
        if (before != null && before.length() > Change.MAX_KEPT_BYTES) {
            source.evict(before);
        }
        if (before != null || after != null) {
            Change change = new Change(before, after, newest);
            parked.wake(change, ring.end(), woken);
            ring.add(change);
        }
    }

    /** Keeps the snapshot of a list that has further pages, or extends its life. Lists of the same objects share one entry. */
    void keepForPaging(ObjectSnapshot snapshot) {
        lock.lock();
        try {
            ObjectSnapshot latest = snapshot;
            Revision since = snapshot.revision();
            for (PagedSnapshot kept : paged) {
                if (kept.snapshot().hasSameObjects(snapshot)) {
                    latest = latest.revision().isBefore(kept.snapshot().revision()) ? kept.snapshot() : latest;
                    since = kept.since().isBefore(since) ? kept.since() : since;
                }
            }
            paged.removeIf(kept -> kept.snapshot().hasSameObjects(snapshot));
            paged.addLast(new PagedSnapshot(latest, since, System.nanoTime() + PAGED_SNAPSHOT_LIFETIME.toNanos()));
            while (paged.size() > MAX_PAGED_SNAPSHOTS) {
                paged.pollFirst();
            }
        } finally {
            lock.unlock();
        }
    }

    Optional<ObjectSnapshot> pagedSnapshot(Revision revision) {
        return locked(() -> paged.stream()
                .filter(kept -> !revision.isBefore(kept.since())
                        && !kept.snapshot().revision().isBefore(revision))
                .findFirst()
                .map(kept -> kept.snapshot().at(revision)));
    }

    void expirePagedSnapshots() {
        if (!paged.isEmpty()) {
            paged.removeIf(kept -> kept.expiresNanos() - System.nanoTime() < 0);
        }
    }

    /** Returns the size of the recent changes. */
    long historyBytes() {
        return locked(() -> ring.bytes());
    }

    /** Discards the older half of the change history. */
    void halveHistory() {
        lock.lock();
        try {
            ring.shrinkTo(ring.bytes() / 2);
        } finally {
            lock.unlock();
        }
    }

    /** Called after a gap in history: watchers must relist, and the next reader reloads. */
    void reset() {
        lock.lock();
        try {
            nextEpoch();
            phase = Phase.EMPTY;
            objects = new ObjectIndex(resource, source);
            paged.clear();
            ring = new ChangeRing(ringBytes, Revision.ZERO);
            aside.clear();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void nextEpoch() {
        epoch++;
        List<Thread> woken = new ArrayList<>();
        parked.wakeAll(ring.end(), woken);
        woken.forEach(LockSupport::unpark);
    }

    /** Ends all watches at shutdown, without making them relist. */
    void close() {
        locked(() -> isClosed = true);
        reset();
    }

    /** @param upTo every change up to this revision has been applied already */
    @Nullable
    ObjectSnapshot state(Revision upTo) {
        return locked(() -> phase == Phase.READY ? stateAt(upTo) : null);
    }

    boolean isReady() {
        return locked(() -> phase == Phase.READY);
    }

    private ObjectSnapshot stateAt(Revision upTo) {
        return objects.snapshot(later(newest, upTo));
    }

    /** Returns a cursor for the changes after the revision; null if the cache is not ready. */
    @Nullable
    Cursor cursorBehind(Revision revision) {
        return locked(() -> {
            if (phase != Phase.READY) {
                return null;
            }
            if (revision.isBefore(ring.since())) {
                throw tooOld(revision, ring.since());
            }
            return new Cursor(epoch, ring.positionBehind(revision), null, revision);
        });
    }

    /** Returns a cursor at the end of the history, with the current objects; null if the cache is not ready. */
    @Nullable
    Cursor cursorWithObjects(Revision upTo) {
        return locked(
                () -> phase == Phase.READY ? new Cursor(epoch, ring.end(), stateAt(upTo), later(newest, upTo)) : null);
    }

    /** The start position of a watch. */
    record Cursor(long epoch, long position, @Nullable ObjectSnapshot initial, Revision revision) {}

    /**
     * Waits until there is a change after the position that may concern the watcher, the time is over, or the cursor is lost.
     *
     * @return the position to read from: the changes before it do not concern the watcher
     */
    long await(ParkedWatchers.Watcher watcher, long cursorEpoch, long position, long nanos)
            throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (epoch != cursorEpoch || position != ring.end() || nanos <= 0) {
                return position;
            }
            parked.add(watcher);
        } finally {
            lock.unlock();
        }
        long deadline = System.nanoTime() + nanos;
        for (long left = nanos;
                left > 0 && !Thread.currentThread().isInterrupted();
                left = deadline - System.nanoTime()) {
            timer.park(left);
            if (watcher.wokenAt() != ParkedWatchers.Watcher.NOT_WOKEN) {
                return watcher.wokenAt();
            }
        }
        return locked(() -> {
            if (watcher.wokenAt() != ParkedWatchers.Watcher.NOT_WOKEN) {
                return watcher.wokenAt();
            }
            parked.remove(watcher);
            return ring.end();
        });
    }

    /** @param upTo a revision up to which every change had been applied before this call */
    Reading read(long cursorEpoch, long position, Revision upTo, int most) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (isClosed) {
                throw ApiException.unavailable("the server is shutting down", 1);
            }
            if (epoch != cursorEpoch) {
                throw ApiException.expired("the watch cache was reset; list again");
            }
            if (!ring.holds(position)) {
                throw ApiException.expired("too old resource version: the watcher fell behind " + ring.since());
            }
            List<Change> changes = ring.read(position, most);
            long reached = position + changes.size();
            Revision last = changes.isEmpty() ? upTo : changes.getLast().revision();
            return new Reading(changes, reached, reached == ring.end() ? later(last, upTo) : last);
        } finally {
            lock.unlock();
        }
    }

    static ApiException tooOld(Revision asked, Revision oldest) {
        return ApiException.expired("too old resource version: %s (%s)".formatted(asked, oldest));
    }

    private static Revision later(Revision one, Revision other) {
        return one.isBefore(other) ? other : one;
    }

    /** Runs the load, or waits for it if another thread is already running it. */
    void loadOnce(Duration timeout, Runnable load) {
        boolean isMine = locked(() -> {
            boolean free = !isBeingLoaded;
            isBeingLoaded = true;
            return free;
        });
        if (!isMine) {
            awaitLoad(timeout);
            return;
        }
        try {
            load.run();
        } finally {
            locked(() -> {
                isBeingLoaded = false;
                changed.signalAll();
                return true;
            });
        }
    }

    private void awaitLoad(Duration timeout) {
        long nanos = timeout.toNanos();
        lock.lock();
        try {
            while (isBeingLoaded) {
                if (nanos <= 0) {
                    throw ApiException.unavailable("the watch cache is still loading; try again", 1);
                }
                nanos = changed.awaitNanos(nanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiException.unavailable("the server is shutting down", 1);
        } finally {
            lock.unlock();
        }
    }

    private <T extends @Nullable Object> T locked(Supplier<T> work) {
        lock.lock();
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }
}
