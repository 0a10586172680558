package io.kvorum.registry;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.request.DeleteOptions;
import io.kvorum.registry.request.ObjectList;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.storage.ObjectReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Deletes the objects of a collection one by one, skipping those that are deleted concurrently. Thread-safe. */
final class CollectionRemover {
    /** Beyond this size, only the names of deleted objects are returned. */
    private static final long MAX_RETURNED_BYTES = 4 << 20;

    private final Registry registry;

    CollectionRemover(Registry registry) {
        this.registry = registry;
    }

    List<StoredObject> delete(
            ResourceType type,
            ObjectList list,
            boolean isUnreadableMeant,
            DeleteOptions delete,
            Supplier<WriteOptions> options) {
        List<String> names =
                new ArrayList<>(ObjectReader.paths(type, list.items().keys()));
        if (isUnreadableMeant) {
            names.addAll(list.unreadable());
        }
        List<StoredObject> deleted = new ArrayList<>();
        long bytes = 0;
        for (String name : names) {
            int slash = name.indexOf('/');
            ObjectPath path = new ObjectPath(type, name.substring(0, Math.max(0, slash)), name.substring(slash + 1));
            try {
                StoredObject object =
                        registry.delete(path, delete, options.get()).object();
                bytes += object.value().length();
                deleted.add(
                        bytes <= MAX_RETURNED_BYTES
                                ? object
                                : new StoredObject(path.key(), path.standIn(), object.revision()));
            } catch (ApiException e) {
                if (!e.status().reason().equals("NotFound")) {
                    throw e;
                }
            }
        }
        return deleted;
    }
}
