package io.kvorum.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.BasicItemStore;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A local, indexed, slightly late copy of the objects of one kind. What it returns is shared: never change it. Add
 * indexes and listeners before {@link Informers#start}; read from any thread. Secrets are held without their data.
 */
public final class Informer<T extends HasMetadata> {
    private static final String BY_OWNER = "controller-uid";

    /** Objects without a controller are indexed under this prefix and their namespace. */
    private static final String ORPHANS = "orphans/";

    /** Told about each change on the informer's own thread, one at a time; must not block. */
    @FunctionalInterface
    public interface Listener<T> {
        /** {@code before} is null for a new object, {@code after} for a deleted one; never both. */
        void changed(@Nullable T before, @Nullable T after);
    }

    private final SharedIndexInformer<T> source;
    private final CompletableFuture<Void> listed = new CompletableFuture<>();
    private boolean isStarted;

    Informer(SharedIndexInformer<T> source) {
        this.source = source;
        source.itemStore(new SlimStore<>());
        source.exceptionHandler((isStarted, failure) -> true); // whatever broke, list and watch again
        source.addIndexers(Map.of(BY_OWNER, Informer::controllerUid));
    }

    public Optional<T> find(ObjectKey key) {
        return Optional.ofNullable(source.getStore().getByKey(key.toString()));
    }

    public List<T> all() {
        return source.getStore().list();
    }

    public List<T> inNamespace(String namespace) {
        return source.getIndexer().byIndex(Cache.NAMESPACE_INDEX, namespace);
    }

    /** The objects whose controller has this uid. */
    public List<T> controlledBy(String ownerUid) {
        return source.getIndexer().byIndex(BY_OWNER, ownerUid);
    }

    /** The objects that this owner controls, and those in its namespace that have no controller. */
    public List<T> claimableBy(HasMetadata owner) {
        // Orphans first: an object that is adopted between the two reads is then in both lists rather than in neither.
        Map<String, T> byName = new TreeMap<>();
        for (String value : List.of(
                ORPHANS + owner.getMetadata().getNamespace(),
                owner.getMetadata().getUid())) {
            byIndex(BY_OWNER, value).stream()
                    .filter(object -> owner.getMetadata()
                            .getNamespace()
                            .equals(object.getMetadata().getNamespace()))
                    .forEach(object -> byName.put(object.getMetadata().getName(), object));
        }
        return List.copyOf(byName.values());
    }

    public void addIndex(String name, Function<T, List<String>> valuesOf) {
        source.addIndexers(Map.of(name, valuesOf));
    }

    public List<T> byIndex(String name, String value) {
        return source.getIndexer().byIndex(name, value);
    }

    public Informer<T> onChange(Listener<? super T> listener) {
        source.addEventHandler(new ResourceEventHandler<T>() {
            @Override
            public void onAdd(T object) {
                listener.changed(null, object);
            }

            @Override
            public void onUpdate(T before, T after) {
                listener.changed(before, after);
            }

            @Override
            public void onDelete(T object, boolean finalStateUnknown) {
                listener.changed(object, null);
            }
        });
        return this;
    }

    /** Calls back once, on any thread, when the first list has arrived; must not block. */
    public Informer<T> onListed(Runnable listener) {
        listed.thenRun(listener);
        return this;
    }

    /**
     * Starts once; later calls return the same future, which completes when the first list has arrived and the listeners
     * have heard of all that is in it.
     */
    synchronized CompletableFuture<Void> start() {
        if (!isStarted) {
            isStarted = true;
            // the library's own future does not wait for listeners, which a busy machine may call much later
            CompletableFuture<Void> told = new CompletableFuture<>();
            source.addEventHandler(new FirstList<>(told));
            source.start().whenComplete((_, failure) -> {
                if (failure == null) {
                    told.thenRun(() -> listed.complete(null));
                } else {
                    listed.completeExceptionally(failure);
                }
            });
        }
        return listed;
    }

    /** Whether the first list has arrived: before that, a controller would act on half a picture. */
    public boolean isListed() {
        return listed.isDone() && !listed.isCompletedExceptionally();
    }

    void stop() {
        source.stop();
    }

    private static List<String> controllerUid(HasMetadata object) {
        List<String> uids = object.getMetadata().getOwnerReferences().stream()
                .filter(owner -> Boolean.TRUE.equals(owner.getController()))
                .map(OwnerReference::getUid)
                .toList();
        return uids.isEmpty() ? List.of(ORPHANS + object.getMetadata().getNamespace()) : uids;
    }

    /** Completes after all listeners were told of the first list's objects, as their calls come in this order. */
    private record FirstList<T>(CompletableFuture<Void> told) implements ResourceEventHandler<T> {
        @Override
        public void onList(String resourceVersion, boolean remainedEmpty) {
            told.complete(null);
        }

        @Override
        public void onAdd(T object) {}

        @Override
        public void onUpdate(T before, T after) {}

        @Override
        public void onDelete(T object, boolean finalStateUnknown) {}
    }

    /** Drops managed fields, the largest part of many objects, and the data of Secrets, which readers get from the API. */
    private static final class SlimStore<T extends HasMetadata> extends BasicItemStore<T> {
        SlimStore() {
            super(Cache::metaNamespaceKeyFunc);
        }

        @Override
        public T put(String key, T object) {
            object.getMetadata().setManagedFields(List.of());
            if (object instanceof Secret secret) {
                secret.setData(Map.of());
                secret.getMetadata()
                        .getAnnotations()
                        .keySet()
                        .removeIf(name -> !name.startsWith("kubernetes.io/service-account."));
            }
            return super.put(key, object);
        }
    }
}
