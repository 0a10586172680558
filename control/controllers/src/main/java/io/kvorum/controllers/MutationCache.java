package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A view of an informer that includes a controller's own updates before the informer shows them, so that the next update does not
 * conflict. Holds at most one copy per object, until the informer has caught up. Thread-safe.
 */
public final class MutationCache<T extends HasMetadata> {
    private final Informer<T> informer;
    private final Map<ObjectKey, T> written = new ConcurrentHashMap<>();

    public MutationCache(Informer<T> informer) {
        this.informer = informer;
        informer.onChange((before, after) -> forgetIfSeen(ObjectKey.of(KeyedController.newest(before, after))));
    }

    public Optional<T> find(ObjectKey key) {
        T own = written.get(key); // read before the informer: if the copy is gone, the informer has caught up
        return informer.find(key).map(seen -> own != null && isNewer(own, seen) ? own : seen);
    }

    /** Remembers the server's response to an update. */
    public void add(T response) {
        ObjectKey key = ObjectKey.of(response);
        written.put(key, response);
        forgetIfSeen(key);
    }

    private void forgetIfSeen(ObjectKey key) {
        T own = written.get(key);
        if (own != null && informer.find(key).filter(seen -> isNewer(own, seen)).isEmpty()) {
            written.remove(key, own);
        }
    }

    private static boolean isNewer(HasMetadata one, HasMetadata other) {
        return Long.parseLong(one.getMetadata().getResourceVersion())
                > Long.parseLong(other.getMetadata().getResourceVersion());
    }
}
