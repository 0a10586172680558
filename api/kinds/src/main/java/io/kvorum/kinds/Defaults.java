package io.kvorum.kinds;

import io.kvorum.apimachinery.codec.Normalizer;
import io.kvorum.apimachinery.type.ResourceType;
import tools.jackson.databind.node.ObjectNode;

/** Normalizes an object and fills its absent fields with upstream's defaults. Stateless. */
public final class Defaults {
    private Defaults() {}

    /** Applies the defaults to the object in place. */
    public static void apply(ResourceType type, Kind kind, ObjectNode object) {
        Normalizer.normalizeRequest(type.schema(), object);
        kind.setDefaults(object);
    }
}
