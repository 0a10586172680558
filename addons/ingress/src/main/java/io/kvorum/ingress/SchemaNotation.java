package io.kvorum.ingress;

import io.kvorum.client.Json;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Expands a short notation into the OpenAPI schema of a CustomResourceDefinition. Immutable.
 *
 * <pre>
 *   string, int, int32, bool, intOrString, object, any     scalars and untyped values
 *   A|B                      an enumeration        Name          an entry of "types"
 *   TYPE = JSON              with a default        [TYPE]        a list
 *   {field: TYPE}            an object             field!        a required field
 *   {$values: TYPE}          a map                 $include: N   the fields of another type too
 *   $union: {Value: field}   the field "type" selects which other field is required
 * </pre>
 */
final class SchemaNotation {
    private final JsonNode types;

    SchemaNotation(JsonNode types) {
        this.types = types;
    }

    ObjectNode expand(JsonNode notation) {
        if (notation.isArray()) {
            return Json.object().put("type", "array").set("items", expand(notation.get(0)));
        }
        if (notation.has("$values")) {
            return Json.object().put("type", "object").set("additionalProperties", expand(notation.get("$values")));
        }
        if (notation.isObject()) {
            return object(notation);
        }
        String[] parts = notation.asString().split(" = ", 2);
        ObjectNode schema = named(parts[0]);
        return parts.length == 2 ? schema.set("default", Json.parse(parts[1])) : schema;
    }

    private ObjectNode object(JsonNode notation) {
        ObjectNode schema = notation.has("$include")
                ? expand(notation.get("$include"))
                : Json.object().put("type", "object");
        for (Map.Entry<String, JsonNode> field : notation.properties()) {
            String name = field.getKey().replace("!", "");
            if (!name.startsWith("$")) {
                schema.withObject("/properties").set(name, expand(field.getValue()));
            }
            if (field.getKey().endsWith("!")) {
                schema.withArray("/required").add(name);
            }
        }
        notation.path("$union").properties().forEach(member -> {
            ObjectNode alternative = schema.withArray("/anyOf").addObject();
            alternative.withArray("/properties/type/enum").add(member.getKey());
            alternative.putArray("required").add(member.getValue());
        });
        return schema;
    }

    private ObjectNode named(String name) {
        ObjectNode schema = Json.object();
        if (name.contains("|")) {
            Stream.of(name.split("\\|")).forEach(schema.put("type", "string").putArray("enum")::add);
            return schema;
        }
        return switch (name) {
            case "string" -> schema.put("type", "string");
            case "bool" -> schema.put("type", "boolean");
            case "int" -> schema.put("type", "integer").put("format", "int64");
            case "int32" ->
                schema.put("type", "integer")
                        .put("format", "int32")
                        .put("minimum", 0)
                        .put("maximum", Integer.MAX_VALUE);
            case "intOrString" -> schema.put("x-kubernetes-int-or-string", true);
            case "object" -> schema.put("type", "object").put("x-kubernetes-preserve-unknown-fields", true);
            case "any" -> schema.put("x-kubernetes-preserve-unknown-fields", true);
            default -> expand(types.required(name));
        };
    }
}
