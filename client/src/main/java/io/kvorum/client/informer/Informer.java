package io.kvorum.client.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.client.ListWatch;
import io.kvorum.client.ObjectKey;
import io.kvorum.model.ListDigest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An indexed, eventually consistent cache of the objects of one kind. Returned objects are shared and must not be modified. Add indexes
 * and listeners before {@link Informers#start}; reads are thread-safe. Secrets are cached without their data.
 */
public final class Informer<T extends HasMetadata> {
    private static final String BY_OWNER = "controller-uid";

    private static final String BY_NAMESPACE = "namespace";
    private static final Logger LOG = LoggerFactory.getLogger(Informer.class);

    /** Receives each change on the informer's thread, one at a time. Must not block. */
    @FunctionalInterface
    public interface Listener<T> {
        /** Handles a change. {@code before} is null for a new object and {@code after} for a deleted one; they are never both null. */
        void changed(@Nullable T before, @Nullable T after);
    }

    private final Class<T> kind;
    private final ListWatch watch;
    private final IndexedObjects<T> objects = new IndexedObjects<>();
    private final List<Listener<? super T>> listeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> listed = new CompletableFuture<>();

    /** Held while a change is stored and its listeners run, so that a listener that is added later misses nothing. */
    private final ReentrantLock changing = new ReentrantLock();

    private boolean isStarted;
    private volatile boolean isStale;
    /** Null unless a caller is waiting for a current list. */
    private volatile @Nullable Runnable onCurrent;

    Informer(KubernetesClient client, Class<T> kind, InformerScope scope) {
        this.kind = kind;
        ApiResource resource = ApiResource.of(kind);
        String path = scope.namespace()
                        .filter(_ -> resource.namespaced())
                        .map(resource::pathIn)
                        .orElse(resource.path())
                + scope.field()
                        .map(field -> "?fieldSelector=" + ListWatch.encode(field.path() + "=" + field.value()))
                        .orElse("");
        this.watch = new ListWatch(
                client, new ListWatch.Source(path, "application/json", "application/json"), new Changes());
        objects.addIndex(BY_OWNER, Informer::controllerUid);
        objects.addIndex(BY_NAMESPACE, object -> List.of(ObjectKey.of(object).namespace()));
    }

    public Optional<T> find(ObjectKey key) {
        return Optional.ofNullable(objects.find(key));
    }

    public List<T> all() {
        return objects.all();
    }

    public List<T> inNamespace(String namespace) {
        return objects.byIndex(BY_NAMESPACE, namespace);
    }

    /** Returns the objects whose controller has this UID. */
    public List<T> controlledBy(String ownerUid) {
        return objects.byIndex(BY_OWNER, ownerUid);
    }

    /** @param valuesOf must depend on the object alone */
    public void addIndex(String name, Function<T, List<String>> valuesOf) {
        objects.addIndex(name, valuesOf);
    }

    public List<T> byIndex(String name, String value) {
        return objects.byIndex(name, value);
    }

    /** Listeners are called in the order in which they were added. A new one is first called for each object that is present. */
    public Informer<T> onChange(Listener<? super T> listener) {
        changing.lock();
        try {
            objects.all().forEach(object -> call(listener, null, object));
            listeners.add(listener);
        } finally {
            changing.unlock();
        }
        return this;
    }

    /** Registers a callback that runs once, on any thread, after the initial list. The callback must not block. */
    public Informer<T> onListed(Runnable listener) {
        listed.thenRun(listener);
        return this;
    }

    /**
     * Registers the one callback that runs after the first list from a server with a quorum. Until then, the informer repeats its list
     * instead of watching. Call it before the start. The callback must not block.
     */
    public void onCurrent(Runnable listener) {
        onCurrent = listener;
    }

    /** Returns true while the objects come from a server without a quorum and {@link #onCurrent} is pending. */
    public boolean isStale() {
        return isStale;
    }

    /**
     * Starts once; later calls return the same future, which completes when the first list has arrived and the listeners
     * have been called for all of it.
     */
    synchronized CompletableFuture<Void> start() {
        if (!isStarted) {
            isStarted = true;
            watch.start();
        }
        return listed;
    }

    /** Returns true if the initial list has arrived. Until then, a controller would act on incomplete data. */
    public boolean isListed() {
        return listed.isDone() && !listed.isCompletedExceptionally();
    }

    void stop() {
        watch.close();
        listed.completeExceptionally(new IllegalStateException("the informer was stopped"));
    }

    private static List<String> controllerUid(HasMetadata object) {
        for (OwnerReference owner : object.getMetadata().getOwnerReferences()) {
            if (Boolean.TRUE.equals(owner.getController())) {
                return List.of(owner.getUid());
            }
        }
        return List.of();
    }

    private void call(Listener<? super T> listener, @Nullable T before, @Nullable T after) {
        try {
            listener.changed(before, after);
        } catch (RuntimeException e) { // the other listeners still need the change
            LOG.atError().addKeyValue("kind", kind.getSimpleName()).setCause(e).log("an informer's listener failed");
        }
    }

    /** Applies what the watch reports. */
    private final class Changes implements ListWatch.Sink {
        private final InformerTransform slimming = new InformerTransform();
        private @Nullable Set<ObjectKey> unlisted;

        @Override
        public boolean needsCurrentList() {
            return onCurrent != null;
        }

        @Override
        public void staleness(boolean isListStale) {
            isStale = isListStale;
            Runnable listener = onCurrent;
            if (!isListStale && listener != null) {
                onCurrent = null;
                listener.run();
            }
        }

        @Override
        public Optional<String> digest() {
            var digest = new ListDigest();
            for (T object : objects.all()) {
                digest.add(
                        ObjectKey.of(object).toString(),
                        String.valueOf(object.getMetadata().getResourceVersion()));
            }
            return Optional.of(digest.text());
        }

        @Override
        public void listStarted() {
            unlisted = objects.keys();
        }

        @Override
        public void present(byte[] json, int start) {
            T object = Json.readWithoutManagedFields(json, start, kind);
            ObjectKey key = ObjectKey.of(object);
            T known = objects.find(key);
            boolean isRelisted = unlisted != null && unlisted.remove(key);
            if (!isRelisted
                    || known == null
                    || !Objects.equals(
                            known.getMetadata().getResourceVersion(),
                            object.getMetadata().getResourceVersion())) {
                slimming.apply(object, known);
                change(key, known, object);
            }
        }

        @Override
        public void listEnded() {
            Set<ObjectKey> gone = Objects.requireNonNull(unlisted);
            unlisted = null;
            gone.forEach(key -> change(key, objects.find(key), null));
            listed.complete(null);
        }

        @Override
        public void deleted(byte[] json, int start) {
            T last = Json.readWithoutManagedFields(json, start, kind);
            ObjectKey key = ObjectKey.of(last);
            T known = objects.find(key);
            if (known != null) {
                slimming.apply(last, known);
                change(key, last, null);
            }
        }

        private void change(ObjectKey key, @Nullable T before, @Nullable T after) {
            changing.lock();
            try {
                objects.set(key, after);
                for (Listener<? super T> listener : listeners) {
                    call(listener, before, after);
                }
            } finally {
                changing.unlock();
            }
        }
    }
}
