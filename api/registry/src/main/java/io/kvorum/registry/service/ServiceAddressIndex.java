package io.kvorum.registry.service;

import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The cluster IPs of the stored Services. Data from Kubernetes before 1.33 has no IPAddress objects, and a user can delete one. Reads the
 * local replica, because a newer Service has its IPAddress object. Only the Services that have changed since the last call are read.
 * Thread-safe.
 */
final class ServiceAddressIndex {
    private record Entry(Revision revision, List<String> addresses) {}

    private final StoredServices services;

    /** Replaced whole. Concurrent calls may store an older state, which only causes more reads. */
    private volatile Map<Key, Entry> known = Map.of();

    ServiceAddressIndex(StoredServices services) {
        this.services = services;
    }

    Set<String> addresses() {
        Map<Key, Entry> before = known;
        Map<Key, Entry> now = HashMap.newHashMap(before.size() + 1);
        Set<String> addresses = HashSet.newHashSet(before.size() + 1);
        for (KeyValue item : services.keys()) {
            Entry entry = before.get(item.key());
            if (entry == null || !entry.revision().equals(item.modified())) {
                entry = new Entry(item.modified(), read(item.key()));
            }
            now.put(item.key(), entry);
            addresses.addAll(entry.addresses());
        }
        known = now;
        return addresses;
    }

    private List<String> read(Key key) {
        return services.find(key)
                .map(service -> ServiceAllocator.addresses(service.path("spec")))
                .orElse(List.of());
    }
}
