package io.kvorum.registry.storage;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * Times requests to the store and reports them by stored resource. A stored resource has no version, because all versions share their
 * objects. Thread-safe.
 */
public final class StoreRequests {
    /** The purpose of a request. */
    public enum Operation {
        GET("get"),
        /** Reads a list at an earlier revision, or the latest revision for a list from the watch cache. */
        LIST("list"),
        CREATE("create"),
        UPDATE("update"),
        DELETE("delete");

        private final String label;

        Operation(String label) {
            this.label = label;
        }

        /** Returns upstream's name of the operation. */
        public String label() {
            return label;
        }
    }

    /** Receives each completed request on its thread. Must not block. */
    @FunctionalInterface
    public interface Observer {
        void completed(GroupVersionResource resource, Operation operation, long nanos, boolean isFailed);
    }

    private record Stored(NavigableMap<Bytes, GroupVersionResource> byPrefix, Set<GroupVersionResource> resources) {}

    private final List<Observer> observers = new CopyOnWriteArrayList<>();
    private volatile Stored stored;

    public StoreRequests(ServedKinds kinds) {
        this.stored = stored(kinds.now());
        kinds.follow(served -> stored = stored(served));
    }

    /** Finds the stored resources. Events are served in two groups; they are reported under the core group, which is listed first. */
    private static Stored stored(Kinds served) {
        NavigableMap<Bytes, GroupVersionResource> byPrefix = new TreeMap<>();
        for (ResourceType type : served.resources()) {
            if (!type.storagePrefix().isEmpty()) {
                byPrefix.putIfAbsent(
                        Bytes.utf8(type.storagePrefix()),
                        new GroupVersionResource(
                                type.id().group(), "", type.id().resource()));
            }
        }
        return new Stored(byPrefix, Set.copyOf(byPrefix.values()));
    }

    public void observe(Observer observer) {
        observers.add(observer);
    }

    public boolean isStored(GroupVersionResource resource) {
        return stored.resources().contains(resource);
    }

    /** Returns the stored resources by their key prefix. */
    public Map<Bytes, GroupVersionResource> byPrefix() {
        return Collections.unmodifiableMap(stored.byPrefix());
    }

    /** @param key of an object, or the prefix of a resource */
    <T> T timed(Operation operation, Key key, Supplier<T> request) {
        long start = System.nanoTime();
        boolean isFailed = true;
        try {
            T response = request.get();
            isFailed = false;
            return response;
        } finally {
            report(operation, key, System.nanoTime() - start, isFailed);
        }
    }

    private void report(Operation operation, Key key, long nanos, boolean isFailed) {
        Map.Entry<Bytes, GroupVersionResource> entry = stored.byPrefix().floorEntry(key.bytes());
        if (entry != null && key.bytes().startsWith(entry.getKey())) {
            for (Observer observer : observers) {
                observer.completed(entry.getValue(), operation, nanos, isFailed);
            }
        }
    }
}
