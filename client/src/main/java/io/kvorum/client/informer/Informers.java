package io.kvorum.client.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Provides one shared informer per kind and scope. Request all informers before calling {@link #start}. Thread-safe. */
public final class Informers implements AutoCloseable {
    private record Key(Class<?> kind, InformerScope scope) {}

    private final KubernetesClient client;
    private final Map<Key, Informer<?>> informers = new LinkedHashMap<>();

    public Informers(KubernetesClient client) {
        this.client = client;
    }

    public <T extends HasMetadata> Informer<T> of(Class<T> kind) {
        return of(kind, InformerScope.ALL);
    }

    @SuppressWarnings("unchecked") // each key of the map is the class of its informer's objects
    public synchronized <T extends HasMetadata> Informer<T> of(Class<T> kind, InformerScope scope) {
        return (Informer<T>)
                informers.computeIfAbsent(new Key(kind, scope), key -> new Informer<>(client, kind, scope));
    }

    /** Starts the informers that are not yet running and waits for them to sync; returns false on timeout. */
    public boolean start(Duration wait) throws InterruptedException {
        List<CompletableFuture<Void>> starting = new ArrayList<>();
        synchronized (this) {
            informers.values().forEach(informer -> starting.add(informer.start()));
        }
        try {
            CompletableFuture.allOf(starting.toArray(CompletableFuture[]::new))
                    .get(wait.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            return false;
        }
    }

    @Override
    public synchronized void close() {
        informers.values().forEach(Informer::stop);
    }
}
