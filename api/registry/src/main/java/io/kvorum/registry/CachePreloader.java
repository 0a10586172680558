package io.kvorum.registry;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.registry.cache.WatchCache;
import io.kvorum.store.StoreException;
import java.time.Duration;

/**
 * Loads the watch cache of every resource, including resources that no client has read. Every server then knows the size of all data,
 * and serves cached objects while an external datastore is unavailable.
 */
final class CachePreloader implements AutoCloseable {
    /** The interval between checks for newly defined kinds. */
    private static final Duration EVERY = Duration.ofSeconds(30);

    private final ServedKinds kinds;
    private final WatchCache cache;
    private final BackgroundTask task = BackgroundTask.named("watch-cache-preload")
            .every(EVERY)
            .backoff(Duration.ofSeconds(2), EVERY)
            .deadline(Duration.ofMinutes(30))
            .expecting(StoreException.class, ApiException.class)
            .uninterruptible()
            .build(this::load);

    CachePreloader(ServedKinds kinds, WatchCache cache) {
        this.kinds = kinds;
        this.cache = cache;
    }

    void start() {
        task.start();
    }

    /** Runs one preload pass. Resources that are already cached cost nothing. */
    private void load() {
        for (ResourceType type : kinds.now().resources()) {
            if (!type.storagePrefix().isEmpty()) { // such as reviews, which are not stored
                cache.objects(type);
            }
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
