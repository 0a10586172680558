package io.kvorum.apiserver.cluster;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.model.Bytes;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Reads stored objects, from the local replica if necessary. The returned trees may be shared and must not be modified. Thread-safe. */
public interface ClusterObjects {
    /** @param namespace empty for a cluster-scoped kind */
    Optional<ObjectNode> find(GroupVersionResource resource, String namespace, String name);

    /**
     * Lists the objects of a resource. Each access to an element of the list decodes the object again.
     *
     * @param namespace empty for all namespaces
     */
    List<ObjectNode> list(GroupVersionResource resource, String namespace);

    /** Sends the listener all existing objects, then every change until closed. */
    Following follow(GroupVersionResource resource, Listener listener);

    /** Receives the objects of one kind, from one thread at a time. */
    interface Listener {
        default boolean needsManagedFields() {
            return true;
        }

        /** Returns true if the listener needs changes of the object with this stored JSON. A skipped object is not parsed. */
        default boolean needs(Bytes json) {
            return true;
        }

        /** Delivers all objects: initially, and whenever changes may have been missed. Each access decodes the object again. */
        void replaced(List<ObjectNode> all);

        void changed(ObjectNode object);

        void removed(ObjectNode object);

        /** Reduces an object to the fields that the listener needs. Called before the next object is read, to bound memory. */
        default ObjectNode outline(ObjectNode object) {
            return object;
        }
    }

    /** A running watch on one kind. */
    interface Following extends AutoCloseable {
        /** Returns true once the listener has received the initial objects. */
        boolean isSynced();

        @Override
        void close();
    }
}
