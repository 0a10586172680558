package io.kvorum.client.informer;

import io.kvorum.client.ObjectKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Objects by key and by the values of named indexes. An object and its index entries change together. Thread-safe. */
final class IndexedObjects<T> {
    private record Index<T>(Function<T, List<String>> valuesOf, Map<String, Set<ObjectKey>> keys) {
        void move(ObjectKey key, @Nullable T before, @Nullable T after) {
            List<String> old = before == null ? List.of() : valuesOf.apply(before);
            List<String> now = after == null ? List.of() : valuesOf.apply(after);
            if (old.equals(now)) {
                return;
            }
            for (String value : old) {
                Set<ObjectKey> found = keys.get(value);
                if (found != null && found.remove(key) && found.isEmpty()) {
                    keys.remove(value);
                }
            }
            for (String value : now) {
                keys.computeIfAbsent(value, _ -> new LinkedHashSet<>(2)).add(key);
            }
        }
    }

    private final Map<ObjectKey, T> objects = new ConcurrentHashMap<>();
    private final Map<String, Index<T>> indexes = new HashMap<>();

    @Nullable
    T find(ObjectKey key) {
        return objects.get(key);
    }

    List<T> all() {
        return new ArrayList<>(objects.values());
    }

    Set<ObjectKey> keys() {
        return new HashSet<>(objects.keySet());
    }

    /** @param object null to remove the key */
    synchronized void set(ObjectKey key, @Nullable T object) {
        T before = objects.get(key);
        for (Index<T> index : indexes.values()) {
            index.move(key, before, object);
        }
        if (object == null) {
            objects.remove(key);
        } else {
            objects.put(key, object);
        }
    }

    synchronized void addIndex(String name, Function<T, List<String>> valuesOf) {
        Index<T> index = new Index<>(valuesOf, new HashMap<>());
        if (indexes.putIfAbsent(name, index) != null) {
            throw new IllegalArgumentException("the index " + name + " already exists");
        }
        objects.forEach((key, object) -> index.move(key, null, object));
    }

    synchronized List<T> byIndex(String name, String value) {
        Index<T> index = indexes.get(name);
        if (index == null) {
            throw new IllegalArgumentException("there is no index " + name);
        }
        Set<ObjectKey> keys = index.keys().getOrDefault(value, Set.of());
        List<T> found = new ArrayList<>(keys.size());
        for (ObjectKey key : keys) {
            found.add(objects.get(key));
        }
        return found;
    }
}
