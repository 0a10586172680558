package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.storage.RevisionKey;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory index of all keys and their histories, in order. One thread at a time writes; any thread may read concurrently.
 *
 * <p>Single keys are looked up by hash: an ordered lookup visits about 20 other keys, and these CPU cache misses would dominate the cost
 * of a put.
 */
final class KeyIndex {
    private final ConcurrentNavigableMap<Key, KeyHistory> inOrder = new ConcurrentSkipListMap<>();
    private final ConcurrentMap<Key, KeyHistory> byName;
    private final AtomicLong heapBytes = new AtomicLong();

    KeyIndex() {
        this(new ConcurrentHashMap<>());
    }

    private KeyIndex(ConcurrentMap<Key, KeyHistory> byName) {
        this.byName = byName;
    }

    /**
     * Loads the histories from a disk scan. Inserting in key order benefits from the CPU cache, and is several times faster than
     * inserting in revision order.
     */
    static KeyIndex of(ConcurrentMap<Key, KeyHistory> gathered) {
        KeyIndex index = new KeyIndex(gathered);
        Key[] ascending = gathered.keySet().toArray(new Key[0]);
        Arrays.sort(ascending);
        for (Key key : ascending) {
            KeyHistory history = index.history(key);
            index.inOrder.put(key, history);
            index.heapBytes.addAndGet(cost(key, history));
        }
        return index;
    }

    long heapBytes() {
        return heapBytes.get();
    }

    private static long cost(Key key, KeyHistory history) {
        return history.isEmpty() ? 0 : IndexCosts.of(key) + history.changes() * IndexCosts.CHANGE_BYTES;
    }

    KeyHistory history(Key key) {
        return byName.getOrDefault(key, KeyHistory.EMPTY);
    }

    /** Adds a put to a key's history and returns the history. */
    KeyHistory put(Key key, RevisionKey at) {
        KeyHistory known = byName.get(key);
        if (known != null) {
            known.put(at.main(), at.sub());
            heapBytes.addAndGet(IndexCosts.CHANGE_BYTES);
            return known;
        }
        KeyHistory first = new KeyHistory();
        first.put(at.main(), at.sub());
        write(RevisionWriter.ownCopy(key), first);
        return first;
    }

    /** Adds a deletion to the history of an existing key. */
    void delete(Key key, RevisionKey at) {
        KeyHistory known = byName.get(key);
        if (known == null) {
            throw new IllegalStateException("cannot delete a key that does not exist: " + key);
        }
        known.delete(at.main(), at.sub());
        heapBytes.addAndGet(IndexCosts.CHANGE_BYTES);
    }

    /** Replaces the key's history. An empty history removes the key. */
    void write(Key key, KeyHistory history) {
        heapBytes.addAndGet(cost(key, history) - cost(key, history(key)));
        if (history.isEmpty()) {
            inOrder.remove(key);
            byName.remove(key);
        } else {
            inOrder.put(key, history);
            byName.put(key, history);
        }
    }

    Map<Key, KeyHistory> in(KeyRange range) {
        Bytes end = range.end();
        if (end != null && end.compareTo(range.start()) <= 0) {
            return Map.of();
        }
        if (range.start().isEmpty()) {
            return end == null ? inOrder : inOrder.headMap(new Key(end), false);
        }
        Key start = new Key(range.start());
        if (range.isSingle()) {
            KeyHistory history = byName.get(start);
            return history == null ? Map.of() : Map.of(start, history);
        }
        return end == null ? inOrder.tailMap(start, true) : inOrder.subMap(start, true, new Key(end), false);
    }

    Map.@Nullable Entry<Key, KeyHistory> first() {
        return inOrder.firstEntry();
    }

    Map.@Nullable Entry<Key, KeyHistory> after(Key key) {
        return inOrder.higherEntry(key);
    }
}
