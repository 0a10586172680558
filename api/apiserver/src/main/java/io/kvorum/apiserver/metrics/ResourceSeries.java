package io.kvorum.apiserver.metrics;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.kinds.ServedKinds;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Holds metric values per resource, and drops those of resources that no longer exist. Thread-safe. */
public final class ResourceSeries<V> {
    private final Map<GroupVersionResource, V> values = new ConcurrentHashMap<>();
    private final Predicate<GroupVersionResource> exists;
    private final Supplier<V> initial;

    public ResourceSeries(ServedKinds kinds, Predicate<GroupVersionResource> exists, Supplier<V> initial) {
        this.exists = exists;
        this.initial = initial;
        kinds.follow(_ -> dropRemoved());
    }

    public V of(GroupVersionResource resource) {
        V known = values.get(resource);
        return known != null ? known : values.computeIfAbsent(resource, _ -> initial.get());
    }

    public void forEach(BiConsumer<GroupVersionResource, V> action) {
        dropRemoved(); // a request that was running when its resource was removed can have added a value
        values.forEach(action);
    }

    private void dropRemoved() {
        values.keySet().removeIf(exists.negate());
    }
}
