package io.kvorum.apiserver.cluster;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.registry.Registry;
import io.kvorum.registry.cache.StoredObject;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.node.ObjectNode;

/** Caches the parsed JSON of the small objects that admission reads for every pod. The cache is emptied when it is full. Thread-safe. */
final class ParsedObjects {
    private static final int MAX_OBJECTS = 128;
    private static final int MAX_BYTES = 4096;
    private static final Set<GroupVersionResource> KEPT = Set.of(
            KnownResources.NAMESPACES,
            KnownResources.SERVICE_ACCOUNTS,
            KnownResources.PRIORITY_CLASSES,
            KnownResources.LIMIT_RANGES);

    private record Parsed(Revision revision, ObjectNode tree) {}

    private final Registry registry;
    private final Map<Key, Parsed> parsed = new ConcurrentHashMap<>();

    ParsedObjects(Registry registry) {
        this.registry = registry;
    }

    /** Returns the parsed object, which may be shared with other callers. */
    ObjectNode tree(ResourceType type, StoredObject object) {
        if (!KEPT.contains(type.id()) || object.value().length() > MAX_BYTES) {
            return registry.tree(type, object);
        }
        Parsed known = parsed.get(object.key());
        if (known == null || !known.revision().equals(object.revision())) {
            known = new Parsed(object.revision(), registry.tree(type, object));
            if (parsed.size() >= MAX_OBJECTS) {
                parsed.clear();
            }
            parsed.put(object.key(), known);
        }
        return known.tree();
    }
}
