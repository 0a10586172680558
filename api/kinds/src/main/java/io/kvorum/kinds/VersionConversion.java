package io.kvorum.kinds;

import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.ResourceType;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts between the served version and the storage version of a kind. Thread-safe.
 *
 * <p>By default the versions of a group have the same fields, so only {@code apiVersion} differs.
 */
public interface VersionConversion {
    /** Converts from the storage version, either in place or to a new tree. */
    ObjectNode served(ObjectNode stored);

    /** Converts to the storage version without modifying the argument. */
    ObjectNode stored(ObjectNode served);

    /** Returns true if conversion calls a webhook, in which case callers should batch objects and cache the results. */
    default boolean isRemote() {
        return false;
    }

    /** Returns true if an object that was stored at this revision needs {@link #served} even if it has the served version. */
    default boolean isOutdated(long revision) {
        return false;
    }

    /** Converts several objects like {@link #served(ObjectNode)}, preserving their order. */
    default List<ObjectNode> served(List<ObjectNode> stored) {
        return stored.stream().map(this::served).toList();
    }

    /** Changes only {@code apiVersion}. */
    record OfApiVersion(ResourceType type) implements VersionConversion {
        @Override
        public ObjectNode served(ObjectNode stored) {
            stored.put("kind", type.kind());
            stored.put("apiVersion", type.groupVersion().apiVersion());
            return stored;
        }

        @Override
        public ObjectNode stored(ObjectNode served) {
            ObjectNode copy = served.objectNode();
            copy.setAll(served);
            copy.put("kind", type.kind());
            copy.put("apiVersion", new GroupVersion(type.id().group(), type.storageVersion()).apiVersion());
            return copy;
        }
    }
}
