package io.kvorum.registry.cache;

import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.status.ApiStatus.Details;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.LazyTimer;
import io.kvorum.model.Revision;
import io.kvorum.model.TimerGrid;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.store.KeyScan;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchBatch;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distributes one watch on the whole store to a cache per resource. A resource is loaded at its first read. Thread-safe; call {@link
 * #start} and {@link #close} once each.
 */
public final class WatchCache implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchCache.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(200);
    private static final Duration LOAD_LIMIT = Duration.ofSeconds(30);
    /** The number of bytes that a resource may cache while it is being loaded, even if other resources have used up the budget. */
    private static final long MIN_CACHED_BYTES = 512 << 10;

    private final Store store;
    private final CacheBudget budget;
    private final ValueReader values;
    private final Function<ResourceType, FieldLabels> fields;
    private final ConcurrentSkipListMap<Bytes, ResourceCache> caches = new ConcurrentSkipListMap<>();
    private final ReentrantLock progressLock = new ReentrantLock();
    private final Condition progressed = progressLock.newCondition();
    private final ProtobufCache messages;
    private final LazyTimer timer = new LazyTimer();
    private long nextBudgetCheckNanos = System.nanoTime();
    private long bytesSinceBudgetCheck;
    private volatile Revision upTo = Revision.ZERO;

    private final BackgroundTask task = BackgroundTask.named("watch-cache")
            .continuously()
            .backoff(PAUSE_AFTER_FAILURE, PAUSE_AFTER_FAILURE)
            .expecting(StoreException.class)
            .build(this::dispatch);

    /** @param fields gives the selectable fields of a resource */
    public WatchCache(Store store, CacheBudget budget, ValueReader values, Function<ResourceType, FieldLabels> fields) {
        this.store = store;
        this.budget = budget;
        this.values = values;
        this.fields = fields;
        this.messages = new ProtobufCache(() -> budget.valueBytes() - cachedBytes(), System::nanoTime);
    }

    /** Starts watching the store. */
    public void start() {
        upTo = store.status().revision();
        task.start();
    }

    @Override
    public void close() {
        task.cancel();
        caches.values().forEach(ResourceCache::close);
    }

    /** Returns the revision up to which the caches contain every change. */
    public Revision upTo() {
        return upTo;
    }

    /** Returns a snapshot of the cached objects under the type's prefix. */
    public ObjectSnapshot objects(ResourceType type) {
        ResourceCache cache = cache(type);
        while (true) {
            ObjectSnapshot snapshot = cache.state(upTo);
            if (snapshot != null) {
                return snapshot;
            }
            load(cache);
        }
    }

    /** Keeps the snapshot of a list that has further pages, for a while. */
    public void keepForPaging(ResourceType type, ObjectSnapshot snapshot) {
        cache(type).keepForPaging(snapshot);
    }

    public Optional<ObjectSnapshot> pagedSnapshot(ResourceType type, Revision revision) {
        return cache(type).pagedSnapshot(revision);
    }

    /** Reads a list from the store's history. */
    public HistoricalList listAt(ResourceType type, KeyRange range, Revision at, Selection selection, long limit) {
        return HistoricalList.read(cache(type).source(), new KeyScan(store, range, at), at, selection, limit);
    }

    /** Returns the usage of the loaded resources. */
    public List<ResourceUsage> usage() {
        return caches.values().stream().map(ResourceCache::usage).toList();
    }

    public long heapBytes() {
        long bytes = 0;
        for (ResourceCache cache : caches.values()) {
            bytes += cache.usage().heapBytes();
        }
        return bytes;
    }

    /**
     * Returns the cached object if it has the same bytes as the store has now; otherwise null. Does not read the store or load a
     * resource.
     */
    public @Nullable StoredObject findCurrent(Key key) {
        ResourceCache cache = cacheOf(key);
        CachedObject entry = cache == null ? null : cache.peek(key);
        StoredObject object = entry == null || !entry.isAsStored() ? null : entry.cached();
        return object != null && store.isCurrent(key, object.revision()) ? object : null;
    }

    /** Returns the object's protobuf message in its stored version. The encoder runs unless another reader's result is kept. */
    public Bytes protobuf(StoredObject object, Supplier<Bytes> encoder) {
        CachedObject entry = object.entry();
        return entry == null || entry.length() > Change.MAX_KEPT_BYTES ? encoder.get() : messages.find(entry, encoder);
    }

    private @Nullable ResourceCache cacheOf(Key key) {
        var entry = caches.floorEntry(key.bytes());
        return entry != null && key.bytes().startsWith(entry.getKey()) ? entry.getValue() : null;
    }

    /** The bytes of current values that are held in the heap. */
    public long cachedBytes() {
        long bytes = 0;
        for (ResourceCache cache : caches.values()) {
            bytes += cache.cachedBytes();
        }
        return bytes;
    }

    /** Starts a watch for the changes after the revision. */
    public ObjectWatch watchBehind(ResourceType type, KeyRange range, Selection selection, Revision revision) {
        ResourceCache cache = cache(type);
        while (true) {
            ResourceCache.Cursor cursor = cache.cursorBehind(revision);
            if (cursor != null) {
                return new ObjectWatch(this, cache, cursor, range, selection);
            }
            load(cache);
        }
    }

    /** Returns a watch that starts with the existing objects. */
    public ObjectWatch watchWithObjects(ResourceType type, KeyRange range, Selection selection) {
        ResourceCache cache = cache(type);
        while (true) {
            ResourceCache.Cursor cursor = cache.cursorWithObjects(upTo);
            if (cursor != null) {
                return new ObjectWatch(this, cache, cursor, range, selection);
            }
            load(cache);
        }
    }

    /** Waits until every change up to the revision is in the caches. */
    public void await(Revision revision, Duration timeout) {
        long nanos = timeout.toNanos();
        progressLock.lock();
        try {
            while (upTo.isBefore(revision)) {
                if (nanos <= 0) {
                    throw tooLarge(revision, upTo);
                }
                nanos = progressed.awaitNanos(nanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiException.unavailable("the server is shutting down", 1);
        } finally {
            progressLock.unlock();
        }
    }

    private static ApiException tooLarge(Revision asked, Revision current) {
        return new ApiException(new ApiStatus(
                504,
                "Timeout",
                "Too large resource version: %s, current: %s".formatted(asked, current),
                new Details(
                        "",
                        "",
                        "",
                        "",
                        List.of(new Cause("ResourceVersionTooLarge", "Too large resource version", "")),
                        1)));
    }

    /** Drops the caches of all other resources; their watchers must relist. */
    public void retain(Set<String> storagePrefixes) {
        caches.forEach((prefix, cache) -> {
            if (!storagePrefixes.contains(prefix.utf8()) && caches.remove(prefix, cache)) {
                cache.reset();
            }
        });
    }

    /** Drops all cached objects and their history. Every watcher gets status 410 and must relist. */
    public void reset() {
        caches.values().forEach(ResourceCache::reset);
    }

    /** Returns the number of cached objects of the type; 0 before it is loaded. */
    public int size(ResourceType type) {
        ResourceCache known = caches.get(Key.of(type.storagePrefix()).bytes());
        return known == null ? 0 : (int) known.usage().objects();
    }

    /** Returns the number of objects under a resource's prefix; empty until they are loaded. */
    public OptionalLong count(Bytes prefix) {
        ResourceCache known = caches.get(prefix);
        return known == null || !known.isReady()
                ? OptionalLong.empty()
                : OptionalLong.of(known.usage().objects());
    }

    /** Returns the storage prefixes of the cached resources. */
    public Set<String> held() {
        Set<String> prefixes = new TreeSet<>();
        caches.keySet().forEach(prefix -> prefixes.add(prefix.utf8()));
        return prefixes;
    }

    private ResourceCache cache(ResourceType type) {
        Key prefix = Key.of(type.storagePrefix());
        ResourceCache known = caches.get(prefix.bytes());
        if (known != null) {
            return known;
        }
        return caches.computeIfAbsent(
                prefix.bytes(),
                ignored -> new ResourceCache(
                        type, budget.ringBytes(), new ObjectSource(store, values, type, fields.apply(type)), timer));
    }

    /** Loads all objects under the prefix. Concurrent callers share one load. */
    private void load(ResourceCache cache) {
        if (task.isClosed()) {
            throw ApiException.unavailable("the server is shutting down", 1);
        }
        cache.loadOnce(LOAD_LIMIT, () -> {
            ObjectIndex index = cache.beginLoading();
            try {
                // Read after buffering has started, so that no change is missed.
                Revision at = later(upTo, store.status().revision());
                new KeyScan(store, cache.range(), at).forEach(item -> load(item, cache.source(), index));
                cache.loaded(index, at);
            } catch (StoreException.Compacted e) {
                cache.reset(); // the caller loads again, at a newer revision
            } catch (RuntimeException e) {
                cache.reset();
                throw e;
            }
        });
    }

    private static Revision later(Revision one, Revision other) {
        return one.isBefore(other) ? other : one;
    }

    private void load(KeyValue item, ObjectSource source, ObjectIndex index) {
        CachedObject object = source.entry(item);
        if (object == null) {
            index.markUnreadable(item.key());
            return;
        }
        if (index.cachedBytes() + object.length() > MIN_CACHED_BYTES
                && cachedBytes() + object.length() > budget.valueBytes()) {
            source.evict(object);
        }
        index.put(object);
    }

    private void dispatch() throws InterruptedException {
        try (WatchStream stream = store.watch(new WatchRequest(KeyRange.all(), upTo.next(), false))) {
            follow(stream);
        } catch (StoreException.Compacted e) {
            LOG.atWarn().addKeyValue("revision", upTo).log("watch cache fell behind compaction, reloading");
            beginAgain();
        } catch (StoreException.Stopped e) {
            close();
        } catch (RuntimeException | Error e) {
            if (!(e instanceof StoreException)) {
                beginAgain(); // a change may be applied in part
            }
            throw e;
        }
    }

    private void beginAgain() {
        reset();
        progress(store.status().revision());
    }

    private void follow(WatchStream stream) throws InterruptedException {
        while (!task.isClosed()) {
            Optional<WatchBatch> batch = task.idle(() -> stream.next(TimerGrid.align(TIMEOUT)));
            if (batch.isPresent()) {
                hand(batch.get().events());
                keepBudgets(batch.get().events());
                progress(batch.get().upTo());
            }
            task.progressed();
        }
    }

    private void hand(List<Event> events) {
        Map<ResourceCache, List<Event>> parts = new LinkedHashMap<>();
        for (Event event : events) {
            ResourceCache cache = cacheOf(event.now().key());
            if (cache != null) {
                parts.computeIfAbsent(cache, ignored -> new ArrayList<>()).add(event);
            }
        }
        parts.forEach(ResourceCache::apply);
    }

    /** Enforces the memory budgets. A check visits every resource, so it runs only once for several small changes. */
    private void keepBudgets(List<Event> events) {
        for (Event event : events) {
            bytesSinceBudgetCheck += event.now().value().length() + HeapEstimate.INDEX_BYTES;
        }
        long tolerated = Math.min(budget.totalBytes(), budget.valueBytes()) / 128;
        if (bytesSinceBudgetCheck > tolerated || System.nanoTime() - nextBudgetCheckNanos >= 0) {
            bytesSinceBudgetCheck = 0;
            nextBudgetCheckNanos = System.nanoTime() + TIMEOUT.toNanos();
            keepBudget();
            keepValueBudget();
            messages.trim();
        }
    }

    /** Shrinks the longest history first, so that quiet resources keep theirs. */
    private void keepBudget() {
        long total = 0;
        long most = 0;
        ResourceCache longest = null;
        for (ResourceCache cache : caches.values()) {
            cache.expirePagedSnapshots();
            long bytes = cache.historyBytes();
            total += bytes;
            if (bytes > most) {
                most = bytes;
                longest = cache;
            }
        }
        if (longest != null && total > budget.totalBytes()) {
            longest.halveHistory();
        }
    }

    /** The resource with the most cached bytes loses values first. */
    private void keepValueBudget() {
        for (long excess = cachedBytes() - budget.valueBytes();
                excess > 0;
                excess = cachedBytes() - budget.valueBytes()) {
            Optional<ResourceCache> largest =
                    caches.values().stream().max(Comparator.comparingLong(ResourceCache::cachedBytes));
            if (largest.isEmpty() || !largest.get().evict(excess + budget.valueBytes() / 64)) {
                return;
            }
        }
    }

    private void progress(Revision revision) {
        progressLock.lock();
        try {
            if (upTo.isBefore(revision)) {
                upTo = revision;
            }
            progressed.signalAll();
        } finally {
            progressLock.unlock();
        }
    }
}
