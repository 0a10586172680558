package io.kvorum.registry;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.registry.cache.WatchCache;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the watch cache of every resource, including resources that no client has read. Every server then knows the size of all data,
 * and serves cached objects while an external datastore is unavailable. Runs on its own virtual thread.
 */
final class CachePreloader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CachePreloader.class);
    /** The interval between checks for newly defined kinds. */
    private static final Duration EVERY = Duration.ofSeconds(30);

    private final ServedKinds kinds;
    private final WatchCache cache;
    private final CountDownLatch closed = new CountDownLatch(1);

    CachePreloader(ServedKinds kinds, WatchCache cache) {
        this.kinds = kinds;
        this.cache = cache;
    }

    void start() {
        Thread.ofVirtual().name("registry-preload").start(this::run);
    }

    private void run() {
        try {
            do {
                load();
            } while (!closed.await(EVERY.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs one preload pass. Resources that are already cached cost nothing. */
    void load() {
        try {
            for (ResourceType type : kinds.now().resources()) {
                if (!type.storagePrefix().isEmpty()) { // such as reviews, which are not stored
                    cache.objects(type);
                }
            }
        } catch (StoreException | ApiException e) {
            LOG.atDebug()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to preload some resources into the watch cache");
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
