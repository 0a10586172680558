package io.kvorum.apiserver.cluster;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.model.Bytes;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Reads stored objects, from the local replica if necessary. The returned trees may be shared and must not be modified. Thread-safe. */
public interface ClusterObjects {
    /** @param namespace empty for a cluster-wide kind */
    Optional<ObjectNode> find(GroupVersionResource resource, String namespace, String name);

    /**
     * Each access to the list decodes the object again.
     *
     * @param namespace empty for all
     */
    List<ObjectNode> list(GroupVersionResource resource, String namespace);

    /** Keeps the listener up to date until closed, starting with everything there is. */
    Following follow(GroupVersionResource resource, Listener listener);

    /** Receives the objects of one kind, from one thread at a time. */
    interface Listener {
        /** Whether it needs the changes of an object with this stored JSON. Skipping one saves parsing it. */
        default boolean needs(Bytes json) {
            return true;
        }

        /** All there are: at the start, and again whenever changes may have been missed. Each access decodes the object again. */
        void replaced(List<ObjectNode> all);

        void changed(ObjectNode object);

        void removed(ObjectNode object);

        /** What it wants to hear of an object; asked of each one before the next is read, since all of them may be much. */
        default ObjectNode outline(ObjectNode object) {
            return object;
        }
    }

    /** A running watch on one kind. */
    interface Following extends AutoCloseable {
        /** Whether the listener has heard of everything there was at the start. */
        boolean isSynced();

        @Override
        void close();
    }
}
