package io.kvorum.kubelet.api;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Shares the ConfigMap with the cluster's CA among the pods of a namespace, because each of them reads it at every refresh. Thread-safe. */
final class RootCaCache {
    static final String NAME = "kube-root-ca.crt";

    private static final Duration LIFETIME = Duration.ofSeconds(30);

    private record Entry(ConfigMap map, long readNanos) {}

    private final Function<String, Optional<ConfigMap>> read;
    private final LongSupplier nanoTime;
    private final Map<String, Entry> byNamespace = new ConcurrentHashMap<>();

    /** @param read reads the ConfigMap of a namespace */
    RootCaCache(Function<String, Optional<ConfigMap>> read, LongSupplier nanoTime) {
        this.read = read;
        this.nanoTime = nanoTime;
    }

    Optional<ConfigMap> find(String namespace) {
        long now = nanoTime.getAsLong();
        byNamespace.values().removeIf(entry -> now - entry.readNanos() >= LIFETIME.toNanos());
        Entry known = byNamespace.get(namespace);
        if (known != null) {
            return Optional.of(known.map());
        }
        Optional<ConfigMap> found = read.apply(namespace);
        found.ifPresent(map -> byNamespace.put(namespace, new Entry(map, now)));
        return found;
    }
}
