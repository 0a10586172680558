package io.kvorum.controllers.garbagecollector;

import io.kvorum.client.ApiResource;
import io.kvorum.client.ObjectMetadata;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The owner references that the watches have reported. For an object that has no owner and is not being deleted, the graph keeps only
 * the UID and the namespace. Thread-safe.
 */
final class OwnerGraph {
    /** An object and the resource it is found under. */
    record Node(ApiResource resource, ObjectMetadata object) {
        boolean isWaitingForDependents() {
            return object.deleting() && object.finalizers().contains(GarbageCollector.FOREGROUND);
        }

        boolean isOrphaning() {
            return object.deleting() && object.finalizers().contains(GarbageCollector.ORPHAN);
        }
    }

    private final Map<String, Node> nodes = new HashMap<>();

    /** Namespaces by UID. */
    private final Map<String, String> roots = new HashMap<>();

    private final Map<String, Set<String>> dependents = new HashMap<>();

    /** Returns the previous node, if the object had one. */
    synchronized Optional<Node> put(ApiResource resource, ObjectMetadata object) {
        if (object.owners().isEmpty() && !object.deleting()) {
            roots.put(object.uid(), object.key().namespace().intern());
            return removeNode(object.uid());
        }
        roots.remove(object.uid());
        Node before = nodes.put(object.uid(), new Node(resource, object));
        if (before != null) {
            if (before.object.owners().equals(object.owners())) {
                return Optional.of(before);
            }
            unlink(before.object);
        }
        for (ObjectMetadata.Owner owner : object.owners()) {
            dependents
                    .computeIfAbsent(owner.uid(), uid -> new LinkedHashSet<>(2))
                    .add(object.uid());
        }
        return Optional.ofNullable(before);
    }

    synchronized Optional<Node> remove(String uid) {
        roots.remove(uid);
        return removeNode(uid);
    }

    private Optional<Node> removeNode(String uid) {
        Node before = nodes.remove(uid);
        if (before != null) {
            unlink(before.object);
        }
        return Optional.ofNullable(before);
    }

    private void unlink(ObjectMetadata object) {
        for (ObjectMetadata.Owner owner : object.owners()) {
            Set<String> known = dependents.get(owner.uid());
            if (known != null) {
                known.remove(object.uid());
                if (known.isEmpty()) {
                    dependents.remove(owner.uid());
                }
            }
        }
    }

    /** True if the object is known and does not wait for the deletion of its dependents. */
    synchronized boolean isSolid(String uid) {
        return roots.containsKey(uid)
                || find(uid).filter(node -> !node.isWaitingForDependents()).isPresent();
    }

    /** True if the object is known to be in a namespace other than this one, where it cannot own anything. */
    synchronized boolean isOutside(String uid, String namespace) {
        String own =
                find(uid).map(node -> node.object().key().namespace()).orElseGet(() -> roots.getOrDefault(uid, ""));
        return !own.isEmpty() && !own.equals(namespace);
    }

    /** Returns the graph node with this UID; empty for an object that has no owner and is not being deleted. */
    synchronized Optional<Node> find(String uid) {
        return Optional.ofNullable(nodes.get(uid));
    }

    synchronized int dependentCount(String uid) {
        return dependents.getOrDefault(uid, Set.of()).size();
    }

    synchronized List<Node> dependentsOf(String uid) {
        return dependents.getOrDefault(uid, Set.of()).stream()
                .map(nodes::get)
                .filter(node -> node != null)
                .toList();
    }
}
