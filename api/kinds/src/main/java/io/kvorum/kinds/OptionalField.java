package io.kvorum.kinds;

import io.kvorum.apimachinery.tree.Tree;
import tools.jackson.databind.node.ObjectNode;

/** Defaults for optional string fields in which the empty string is a value. Thread-safe. */
public final class OptionalField {
    private OptionalField() {}

    /** Sets the field only if it is absent; {@code Tree.fill} also replaces the empty string. */
    public static void fill(ObjectNode node, String field, String value) {
        if (!Tree.has(node, field)) {
            node.put(field, value);
        }
    }
}
