package io.kvorum.apiserver.cluster;

import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.MappedList;
import io.kvorum.model.Revision;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.registry.Registry;
import io.kvorum.registry.cache.ObjectWatch;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.cache.WatchEvent;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WatchOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** Implements {@link ClusterObjects} on the registry, with one background task per watched kind. Thread-safe. */
public final class RegistryObjects implements ClusterObjects {
    private static final Logger log = LoggerFactory.getLogger(RegistryObjects.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Registry registry;
    private final ParsedObjects parsed;
    private final Set<Follower> followers = ConcurrentHashMap.newKeySet();

    public RegistryObjects(Registry registry) {
        this.registry = registry;
        this.parsed = new ParsedObjects(registry);
    }

    /** Reads the local replica, because the request stages must work without a quorum. */
    @Override
    public Optional<ObjectNode> find(GroupVersionResource resource, String namespace, String name) {
        ResourceType type = type(resource);
        Optional<StoredObject> stored =
                registry.seek(new ObjectPath(type, namespace, name), "0").object();
        return stored.isEmpty() ? Optional.empty() : Optional.of(parsed.tree(type, stored.get()));
    }

    @Override
    public List<ObjectNode> list(GroupVersionResource resource, String namespace) {
        ResourceType type = type(resource);
        return MappedList.of(
                registry.list(type, ListOptions.ALL.in(namespace).at("0", "")).items(),
                object -> parsed.tree(type, object));
    }

    @Override
    public Following follow(GroupVersionResource resource, Listener listener) {
        Follower follower = new Follower(type(resource), listener);
        followers.add(follower);
        follower.start();
        return follower;
    }

    /** Returns true if all listeners of the resource have received the write with this revision. */
    public boolean hasDelivered(GroupVersionResource resource, Revision write) {
        return followers.stream()
                .filter(follower -> follower.type.id().equals(resource))
                .noneMatch(follower -> follower.delivered.isBefore(write));
    }

    private ResourceType type(GroupVersionResource resource) {
        return registry.type(resource);
    }

    private final class Follower implements Following {
        private final ResourceType type;
        private final Listener listener;
        private final BackgroundTask task;
        private volatile boolean isSynced;
        private volatile Revision delivered = Revision.ZERO;

        Follower(ResourceType type, Listener listener) {
            this.type = type;
            this.listener = listener;
            this.task = BackgroundTask.named("registry-watch")
                    .subject(type.id().qualified())
                    .every(PAUSE)
                    .backoff(PAUSE, PAUSE)
                    .build(this::attempt);
        }

        void start() {
            task.start();
        }

        /** An expired watch is routine, and an outage of the datastore affects all watches at once, so neither is reported. */
        private void attempt() throws InterruptedException {
            try {
                watch();
            } catch (ApiException missed) {
                log.atDebug()
                        .addKeyValue("resource", type.id().qualified())
                        .addKeyValue("reason", missed.getMessage())
                        .log("restarting the watch");
            }
        }

        private void watch() throws InterruptedException {
            ObjectWatch watch = registry.watch(
                    type,
                    new WatchOptions("", Selection.EVERYTHING, "", WatchOptions.InitialEvents.AS_THE_VERSION_SAYS));
            listener.replaced(MappedList.of(watch.initialEvents(), event -> outline(event.object())));
            isSynced = true;
            while (!task.isClosed()) {
                task.progressed();
                delivered = watch.delivered();
                task.idle(() -> watch.next(TIMEOUT)).forEach(this::tell);
            }
        }

        private void tell(WatchEvent event) {
            StoredObject stored = event.object();
            if (!listener.needs(stored.value())) {
                return;
            }
            ObjectNode object = outline(stored);
            switch (event.type()) {
                case ADDED, MODIFIED -> listener.changed(object);
                case DELETED -> listener.removed(object);
            }
        }

        private ObjectNode outline(StoredObject stored) {
            return listener.outline(
                    registry.tree(type, listener.needsManagedFields() ? stored : stored.withoutManagedFields()));
        }

        @Override
        public boolean isSynced() {
            return isSynced;
        }

        @Override
        public void close() {
            followers.remove(this);
            task.cancel();
        }
    }
}
