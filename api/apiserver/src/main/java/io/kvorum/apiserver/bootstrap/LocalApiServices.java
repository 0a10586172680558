package io.kvorum.apiserver.bootstrap;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.DeleteOptions;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps a local APIService for each group version that this server serves. Runs on every server, and compares
 * only what it holds in memory until something differs.
 *
 * <p>An APIService labelled {@code onstart} is corrected or deleted at most once per process, so that servers with different
 * releases or options do not keep undoing each other's writes.
 */
public final class LocalApiServices implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LocalApiServices.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration UNTIL_SYNCED = Duration.ofMillis(50);
    /**
     * The number of rounds after startup in which obsolete APIServices are kept. Embedded APIs register shortly after startup, and until
     * then their APIServices appear to be obsolete.
     */
    private static final int STARTUP_ROUNDS = 30;

    /** @param managed empty when a user manages the APIService */
    private record Stored(Optional<LocalApi> managed, String resourceVersion) {}

    private final Registry registry;
    private final ClusterObjects objects;
    private final BooleanSupplier hasCustomResources;
    private final Set<GroupVersion> embedded = ConcurrentHashMap.newKeySet();
    private final Map<String, Stored> stored = new ConcurrentHashMap<>();
    private final Set<String> corrected = new HashSet<>();
    /** The APIServices whose failed write was logged, until a write succeeds. */
    private final Set<String> reported = new HashSet<>();

    private long rounds;
    private final BackgroundTask task = BackgroundTask.named("local-apiservices")
            .every(() -> rounds == 0 ? UNTIL_SYNCED : INTERVAL)
            .build(this::reconcileIfSynced);
    private volatile ClusterObjects.@Nullable Following following;

    /** @param hasCustomResources whether the catalogue has all definitions that existed at the start */
    public LocalApiServices(Registry registry, ClusterObjects objects, BooleanSupplier hasCustomResources) {
        this.registry = registry;
        this.objects = objects;
        this.hasCustomResources = hasCustomResources;
    }

    public void start() {
        following = objects.follow(KnownResources.API_SERVICES, new Cache());
        task.start();
    }

    /** Registers an API that another component of this process serves. */
    public void addEmbedded(GroupVersion version) {
        embedded.add(version);
    }

    @Override
    public void close() {
        task.cancel();
        Optional.ofNullable(following).ifPresent(ClusterObjects.Following::close);
    }

    private void reconcileIfSynced() {
        if (following != null && following.isSynced() && hasCustomResources.getAsBoolean()) {
            reconcile(rounds++ >= STARTUP_ROUNDS);
        }
    }

    private void reconcile(boolean isStartupOver) {
        Map<String, LocalApi> wanted = new LinkedHashMap<>();
        Stream.concat(
                        embedded.stream().map(LocalApi::embedded),
                        registry.kinds().groupVersions().stream().map(LocalApi::served))
                .filter(api -> !api.version().group().equals(KnownResources.API_SERVICES.group()))
                .forEach(api -> wanted.put(api.name(), api));
        wanted.values().stream().filter(api -> !stored.containsKey(api.name())).forEach(this::create);
        stored.forEach((name, current) -> current.managed().ifPresent(found -> {
            LocalApi api = wanted.get(name);
            if (found.equals(api) || (!found.isManagedContinuously() && corrected.contains(name))) {
                return;
            }
            boolean isWritten = api != null
                    ? update(api)
                    : (found.isManagedContinuously() || isStartupOver) && delete(name, current.resourceVersion());
            if (isWritten && !found.isManagedContinuously()) {
                corrected.add(name);
            }
        }));
    }

    private void create(LocalApi api) {
        ObjectNode object =
                api.writeTo(BootstrapObjects.object("apiregistration.k8s.io/v1", "APIService", "", api.name()));
        write(api.name(), () -> registry.create(type(), "", object, WriteOptions.PLAIN));
    }

    private boolean update(LocalApi api) {
        return write(
                api.name(),
                () -> registry.update(
                        new ObjectPath(type(), "", api.name()),
                        WriteScope.OBJECT,
                        current -> LocalApi.of(current).isPresent() ? api.writeTo(current.deepCopy()) : current,
                        WriteOptions.PLAIN));
    }

    private boolean delete(String name, String resourceVersion) {
        return write(
                name,
                () -> registry.delete(
                        new ObjectPath(type(), "", name),
                        new DeleteOptions(null, "", "", resourceVersion),
                        WriteOptions.PLAIN));
    }

    /** Runs a write of the named APIService. A failed write is retried in the next round. */
    private boolean write(String name, Runnable write) {
        try {
            write.run();
            reported.remove(name);
            task.progressed();
            return true;
        } catch (ApiException e) {
            log.atDebug()
                    .addKeyValue("apiservice", name)
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to write a local APIService");
        } catch (RuntimeException e) {
            (reported.add(name) ? log.atError() : log.atDebug())
                    .addKeyValue("apiservice", name)
                    .setCause(e)
                    .log("failed to write a local APIService");
        }
        return false;
    }

    private ResourceType type() {
        return registry.kinds().resource(KnownResources.API_SERVICES).orElseThrow();
    }

    private final class Cache implements ClusterObjects.Listener {
        @Override
        public void replaced(List<ObjectNode> all) {
            Map<String, Stored> next = new HashMap<>();
            all.forEach(object -> next.put(Fields.name(object), summary(object)));
            stored.putAll(next);
            stored.keySet().retainAll(next.keySet());
        }

        @Override
        public void changed(ObjectNode object) {
            stored.put(Fields.name(object), summary(object));
        }

        @Override
        public void removed(ObjectNode object) {
            stored.remove(Fields.name(object));
        }

        private static Stored summary(ObjectNode object) {
            return new Stored(LocalApi.of(object), Tree.text(object, "metadata", "resourceVersion"));
        }
    }
}
