package io.kvorum.registry.cache;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The current objects of one resource, with their sizes. Guarded by its owner; any thread may read the sizes and call {@link #find}. */
final class ObjectIndex {
    private final ObjectSource source;
    private final Set<Key> unreadable = new TreeSet<>();
    private volatile SortedTree<CachedObject> objects = SortedTree.empty();
    private volatile ResourceUsage usage;
    private final AtomicLong cachedBytes = new AtomicLong();
    /** Eviction cycles through the keys, so that it does not rescan evicted ones. */
    private Bytes evictionStart = Bytes.EMPTY;

    ObjectIndex(String resource, ObjectSource source) {
        this.source = source;
        this.usage = new ResourceUsage(resource, 0, 0, 0);
    }

    ResourceUsage usage() {
        return usage;
    }

    long cachedBytes() {
        return cachedBytes.get();
    }

    @Nullable
    CachedObject find(Key key) {
        return objects.find(key);
    }

    ObjectSnapshot snapshot(Revision revision) {
        return new ObjectSnapshot(source, objects, revision, unreadable);
    }

    /** Returns the entry that it replaces. */
    @Nullable
    CachedObject put(CachedObject object) {
        CachedObject before = forget(object.key());
        objects = objects.with(object.key(), object);
        usage = usage.plus(object, 1);
        cachedBytes.addAndGet(object.cachedBytes());
        return before;
    }

    @Nullable
    CachedObject remove(Key key) {
        CachedObject before = forget(key);
        objects = objects.without(key);
        return before;
    }

    private @Nullable CachedObject forget(Key key) {
        unreadable.remove(key);
        CachedObject before = objects.find(key);
        if (before != null) {
            usage = usage.plus(before, -1);
            cachedBytes.addAndGet(-before.cachedBytes());
        }
        return before;
    }

    /**
     * Marks an object as unreadable. Its last readable state is kept while that state is cached, because reporting a deletion would make
     * controllers clean up after an object that still exists.
     */
    void markUnreadable(Key key) {
        CachedObject before = objects.find(key);
        if (before != null && before.cachedBytes() == 0) {
            remove(key);
        }
        unreadable.add(new Key(Bytes.wrap(key.bytes().toByteArray())));
    }

    /** Evicts values until the given number of bytes is freed or every key has been visited once. */
    void evict(long bytes) {
        long target = cachedBytes.get() - bytes;
        for (CachedObject object : objects.from(evictionStart, null)) {
            if (cachedBytes.get() <= target) {
                evictionStart = object.key().bytes();
                return;
            }
            if (!unreadable.contains(object.key())) {
                cachedBytes.addAndGet(-object.cachedBytes());
                source.evict(object);
            }
        }
        evictionStart = Bytes.EMPTY;
    }
}
