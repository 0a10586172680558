package io.kvorum.model;

import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** An LRU cache of at most 1,000 entries that expire. Thread-safe. */
public final class ExpiringCache<K, V> {
    private static final int MOST = 1000;

    private record Entry<V>(V value, Instant until) {}

    private final InstantSource clock;
    private final Map<K, Entry<V>> entries = new LinkedHashMap<>(16, 0.75f, true);

    public ExpiringCache(InstantSource clock) {
        this.clock = clock;
    }

    public synchronized Optional<V> find(K key) {
        return Optional.ofNullable(entries.get(key))
                .filter(entry -> clock.instant().isBefore(entry.until()))
                .map(Entry::value);
    }

    public synchronized void keep(K key, V value, Instant until) {
        entries.put(key, new Entry<>(value, until));
        if (entries.size() > MOST) {
            entries.remove(entries.keySet().iterator().next());
        }
    }
}
