package io.kvorum.registry;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.registry.cache.ObjectWatch;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.cache.WatchEvent;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.WatchOptions;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A summary of each object of a resource, for a component that polls. A call decodes only the objects that have changed since the last
 * call, and nothing runs between calls. It reads the watch cache, so it needs no quorum. Thread-safe.
 */
public final class ObjectSummaries<T> implements Callable<List<T>> {
    private static final Duration LOCK_LIMIT = Duration.ofSeconds(3);
    /** Ends a call while the objects change faster than it reads them. */
    private static final int MAX_BATCHES = 100;

    private final Registry registry;
    private final ResourceType type;
    private final String namespace;
    private final Function<JsonNode, T> summarizer;
    private final ReentrantLock lock = new ReentrantLock();
    private final SortedMap<String, T> summaries = new TreeMap<>();
    private @Nullable ObjectWatch watch;

    /** @param namespace empty for all */
    public ObjectSummaries(Registry registry, ResourceType type, String namespace, Function<JsonNode, T> summarizer) {
        this.registry = registry;
        this.type = type;
        this.namespace = namespace;
        this.summarizer = summarizer;
    }

    /** Returns the summaries in the order of the objects' keys. */
    @Override
    public List<T> call() throws InterruptedException, TimeoutException {
        if (!lock.tryLock(LOCK_LIMIT.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new TimeoutException(
                    "another call is still reading " + type.id().qualified());
        }
        try {
            ObjectWatch previous = watch;
            watch = null; // A failure loses events, so the next call must reload.
            watch = previous != null && catchUp(previous) ? previous : load();
            return List.copyOf(summaries.values());
        } finally {
            lock.unlock();
        }
    }

    /** Returns false if the changes are no longer available, or are too many. */
    private boolean catchUp(ObjectWatch changes) throws InterruptedException {
        try {
            for (int i = 0; i < MAX_BATCHES; i++) {
                List<WatchEvent> events = changes.next(Duration.ZERO);
                if (events.isEmpty()) {
                    return true;
                }
                events.forEach(this::apply);
            }
            return false;
        } catch (ApiException _) {
            return false;
        }
    }

    private ObjectWatch load() {
        ObjectWatch started = registry.watch(
                type, new WatchOptions(namespace, ListOptions.ALL.selection(), "0", WatchOptions.InitialEvents.ALWAYS));
        summaries.clear();
        started.initialEvents().forEach(this::apply);
        return started;
    }

    private void apply(WatchEvent event) {
        StoredObject object = event.object();
        if (event.type() == WatchEvent.Type.DELETED) {
            summaries.remove(object.key().toString());
        } else {
            summaries.put(
                    object.key().toString(), summarizer.apply(registry.tree(type, object.withoutManagedFields())));
        }
    }
}
