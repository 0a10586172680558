package io.kvorum.testcluster;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.store.Store;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the objects of a test cluster from its registry, and waits for changes. Thread-safe. */
final class ClusterReader {
    /** The deadline of a wait for the cluster's own components. */
    static final Duration COMPONENT_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration POLL = Duration.ofMillis(2);

    private final Registry registry;
    private final Store store;

    ClusterReader(Registry registry, Store store) {
        this.registry = registry;
        this.store = store;
    }

    /**
     * Resolves a resource as kubectl does: a kind, plural, singular or short name, optionally followed by a dot and the group.
     *
     * @throws IllegalArgumentException if the cluster does not serve it
     */
    ResourceType type(String resource) {
        String[] nameAndGroup = resource.toLowerCase(Locale.ROOT).split("\\.", 2);
        String name = nameAndGroup[0];
        return registry.kinds().resources().stream()
                .filter(type -> nameAndGroup.length == 1 || type.id().group().equals(nameAndGroup[1]))
                .filter(type -> type.id().resource().equals(name)
                        || type.singular().equals(name)
                        || type.kind().equalsIgnoreCase(name)
                        || type.shortNames().contains(name))
                .min(Comparator.comparing(type -> !type.id().version().equals(type.storageVersion())))
                .orElseThrow(() -> new IllegalArgumentException(
                        "the cluster has no resource \"%s\"; check the spelling, or apply its CustomResourceDefinition first"
                                .formatted(resource)));
    }

    Catalogue catalogue() {
        return registry.kinds();
    }

    Optional<ResourceType> typeOf(JsonNode object) {
        String apiVersion = Tree.text(object, "apiVersion");
        int slash = apiVersion.indexOf('/');
        return registry.kinds()
                .kind(new GroupVersionKind(
                        apiVersion.substring(0, Math.max(0, slash)),
                        apiVersion.substring(slash + 1),
                        Tree.text(object, "kind")));
    }

    /** Returns the path of an object; the namespace is ignored for a cluster-scoped type. */
    static ObjectPath path(ResourceType type, String namespace, String name) {
        return new ObjectPath(type, type.isNamespaced() ? namespace : "", name);
    }

    Optional<ObjectNode> find(ObjectPath path) {
        return registry.seek(path, "").object().map(object -> registry.tree(path.type(), object));
    }

    List<ObjectNode> list(ResourceType type, String namespace) {
        return registry.list(type, ListOptions.ALL.in(namespace)).items().stream()
                .map(object -> registry.tree(type, object))
                .toList();
    }

    /** Tests the condition now and after each change of a stored object of the type; returns false on timeout. */
    boolean await(ResourceType type, Duration timeout, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        try (WatchStream changes =
                store.watch(new WatchRequest(KeyRange.prefix(Key.of(type.storagePrefix())), Revision.ZERO, false))) {
            while (!condition.getAsBoolean()) {
                long leftNanos = deadline - System.nanoTime();
                if (leftNanos <= 0) {
                    return false;
                }
                changes.next(Duration.ofNanos(leftNanos));
            }
            return true;
        }
    }

    /** Polls a state of the API server that is not stored; returns false on timeout. */
    static boolean poll(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + COMPONENT_TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (deadline - System.nanoTime() <= 0) {
                return false;
            }
            Thread.sleep(POLL);
        }
        return true;
    }
}
