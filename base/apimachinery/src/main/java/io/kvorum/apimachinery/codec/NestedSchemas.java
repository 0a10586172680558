package io.kvorum.apimachinery.codec;

import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields of a CustomResourceDefinition's schema that hold either a schema or something else, such as {@code items}. The
 * catalogue describes them as free-form. Stateless.
 */
final class NestedSchemas {
    static final String SCHEMA = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps";

    private NestedSchemas() {}

    /** Visits the schemas in one field of a schema; other fields hold none. */
    static void forEach(String field, JsonNode value, Consumer<ObjectNode> action) {
        switch (field) {
            case "items", "additionalItems", "additionalProperties" -> oneOrMany(value, action);
            case "dependencies" -> value.forEach(dependency -> oneOrMany(dependency, action));
            default -> {}
        }
    }

    private static void oneOrMany(JsonNode value, Consumer<ObjectNode> action) {
        if (value instanceof ObjectNode schema) {
            action.accept(schema);
            return;
        }
        for (JsonNode item : value) {
            if (item instanceof ObjectNode schema) {
                action.accept(schema);
            }
        }
    }
}
