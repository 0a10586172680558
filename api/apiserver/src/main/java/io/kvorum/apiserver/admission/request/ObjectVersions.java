package io.kvorum.apiserver.admission.request;

import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.Kinds;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Caches the conversions of a request's object to other API versions until the object changes, because a conversion may call a webhook.
 * One instance per write attempt. Not thread-safe.
 */
public final class ObjectVersions {
    private @Nullable ObjectNode source;
    private @Nullable ObjectNode stored;
    private final Map<ResourceType, ObjectNode> served = new HashMap<>();

    /** @return the converted object, which the caller must not modify */
    public ObjectNode in(ResourceType to, ObjectNode object, ResourceType from, Kinds kinds) {
        ObjectNode neutral = stored;
        if (neutral == null || !object.equals(source)) {
            neutral = kinds.of(from).conversion(from).stored(object.deepCopy());
            remember(object, neutral);
        }
        ObjectNode known = served.get(to);
        if (known == null) {
            known = kinds.of(to).conversion(to).served(neutral.deepCopy());
            served.put(to, known);
        }
        return known;
    }

    private void remember(ObjectNode object, ObjectNode neutral) {
        served.clear();
        source = object.deepCopy();
        stored = neutral;
    }

    /** Converts a mutated object back to the request's version. */
    public ObjectNode back(ObjectNode changed, ResourceType from, ResourceType to, Kinds kinds) {
        ObjectNode neutral = kinds.of(from).conversion(from).stored(changed.deepCopy());
        ObjectNode object = kinds.of(to).conversion(to).served(neutral.deepCopy());
        remember(object, neutral);
        served.put(from, changed);
        return object;
    }
}
