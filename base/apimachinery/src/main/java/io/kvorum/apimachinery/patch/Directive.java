package io.kvorum.apimachinery.patch;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The {@code $patch} directive of a strategic merge patch. */
enum Directive {
    MERGE,
    REPLACE,
    DELETE;

    static final String FIELD = "$patch";
    static final String RETAIN_KEYS = "$retainKeys";
    static final String SET_ELEMENT_ORDER = "$setElementOrder/";
    static final String DELETE_FROM_PRIMITIVE_LIST = "$deleteFromPrimitiveList/";

    /** The default is merge. */
    static Directive of(JsonNode patch) {
        if (!(patch instanceof ObjectNode object) || !object.has(FIELD)) {
            return MERGE;
        }
        return switch (Tree.text(object, FIELD)) {
            case "replace" -> REPLACE;
            case "delete" -> DELETE;
            default ->
                throw ApiException.unclassified("unknown patch type: %s in map: %s"
                        .formatted(object.get(FIELD).asString(""), object));
        };
    }

    /** Returns true if the element is a delete or replace directive. */
    static boolean isPresent(JsonNode patch) {
        return of(patch) != MERGE;
    }
}
