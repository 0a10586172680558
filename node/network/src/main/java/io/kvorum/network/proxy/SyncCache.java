package io.kvorum.network.proxy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Keeps the results of one sync for the next, so that only changed Services are translated. Compares inputs by identity, because an
 * informer replaces an object when it changes. Not thread-safe.
 */
final class SyncCache<K, V> {
    private record Entry<V>(List<?> inputs, V result) {}

    private Map<K, Entry<V>> previous = Map.of();
    private Map<K, Entry<V>> current = new HashMap<>();

    /** Drops the entries that the last sync did not use. */
    void startSync() {
        previous = current;
        current = HashMap.newHashMap(previous.size());
    }

    /** @param inputs everything on which the result depends */
    V get(K key, List<?> inputs, Supplier<V> compute) {
        Entry<V> entry = previous.get(key);
        if (entry == null || !areSame(entry.inputs(), inputs)) {
            entry = new Entry<>(inputs, compute.get());
        }
        current.put(key, entry);
        return entry.result();
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean areSame(List<?> some, List<?> others) {
        boolean areSame = some.size() == others.size();
        for (int i = 0; areSame && i < some.size(); i++) {
            areSame = some.get(i) == others.get(i);
        }
        return areSame;
    }
}
