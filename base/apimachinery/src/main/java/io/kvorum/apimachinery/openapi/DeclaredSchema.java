package io.kvorum.apimachinery.openapi;

import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts a schema of a CustomResourceDefinition to the form in which upstream publishes it. Stateless. */
final class DeclaredSchema {
    private static final List<String> ONLY_IN_V3 = List.of("allOf", "anyOf", "oneOf", "not", "default", "nullable");

    private DeclaredSchema() {}

    /**
     * Returns true if the declared schema can be published on its own. An embedded resource also needs the fields that every object has,
     * so it is published from the catalogue instead.
     */
    static boolean isComplete(JsonNode declared) {
        return declared.isObject() && declared.findValue("x-kubernetes-embedded-resource") == null;
    }

    static JsonNode published(JsonNode declared, OpenApiVersion dialect) {
        JsonNode copy = declared.deepCopy();
        convert(copy, dialect);
        return copy;
    }

    private static void convert(JsonNode node, OpenApiVersion dialect) {
        if (!(node instanceof ObjectNode schema)) {
            return;
        }
        if (dialect == OpenApiVersion.V2) {
            removeWhatV2Lacks(schema);
        } else if (Tree.flag(schema, "x-kubernetes-int-or-string") && !schema.has("anyOf") && !schema.has("allOf")) {
            ArrayNode alternatives = schema.putArray("anyOf");
            List.of("integer", "string")
                    .forEach(type -> alternatives.addObject().put("type", type));
        }
        schema.path("properties").forEach(property -> convert(property, dialect));
        convert(schema.path("items"), dialect);
        convert(schema.path("additionalProperties"), dialect);
    }

    /**
     * Removes what OpenAPI v2 cannot express. Values that allow nulls or unknown fields get no type, because clients that validate with
     * v2 would reject them.
     */
    private static void removeWhatV2Lacks(ObjectNode schema) {
        if (schema.get("required") instanceof ArrayNode required) {
            required.removeIf(name -> Tree.flag(schema.path("properties").path(name.asString("")), "nullable"));
            if (required.isEmpty()) {
                schema.remove("required");
            }
        }
        if (Tree.flag(schema, "nullable") || Tree.flag(schema, "x-kubernetes-preserve-unknown-fields")) {
            schema.remove(List.of("type", "properties", "items"));
        }
        schema.remove(ONLY_IN_V3);
    }
}
