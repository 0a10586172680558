package io.kvorum.cel;

import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Computes the maximum sizes of values from a structural schema and the request size limit. Stateless. */
public final class SchemaSizes {
    private static final double LARGEST_REQUEST = 3 << 20;
    /** The request size limit minus one pair of quotes or brackets. */
    private static final double LARGEST_VALUE = LARGEST_REQUEST - 2;

    private static final int BYTES_PER_CHARACTER = 4;

    private SchemaSizes() {}

    /** Returns the maximum size: bytes for a string, elements for a list or map, otherwise 0. */
    static double most(JsonNode schema) {
        if (Tree.flag(schema, "x-kubernetes-int-or-string")) {
            return text(schema);
        }
        return switch (Tree.text(schema, "type")) {
            case "string" -> text(schema);
            case "array" ->
                Tree.numberOr((long) (LARGEST_VALUE / (least(Tree.at(schema, "items")) + 1)), schema, "maxItems");
            case "object" -> {
                JsonNode values = Tree.at(schema, "additionalProperties");
                long fitting = (long) (LARGEST_VALUE / (least(values) + 6));
                yield values.isObject() ? Tree.numberOr(fitting, schema, "maxProperties") : 0;
            }
            default -> 0;
        };
    }

    private static double text(JsonNode schema) {
        List<String> allowed = Tree.texts(schema, "enum");
        if (Tree.has(schema, "maxLength")) {
            return BYTES_PER_CHARACTER * Tree.number(schema, "maxLength");
        } else if (!allowed.isEmpty()) {
            return allowed.stream().mapToInt(String::length).max().orElse(0);
        }
        return switch (Tree.text(schema, "format")) {
            case "date" -> 12;
            case "date-time", "duration" -> 32;
            default -> LARGEST_VALUE;
        };
    }

    /** Returns the minimum serialized size of a value. */
    private static double least(JsonNode schema) {
        return switch (Tree.text(schema, "type")) {
            case "boolean" -> 4;
            case "string", "array" -> 2;
            case "object" -> {
                double bytes = 2;
                List<String> required = Tree.texts(schema, "required");
                for (Map.Entry<String, JsonNode> field :
                        Tree.at(schema, "properties").properties()) {
                    if (required.contains(field.getKey()) && !field.getValue().has("default")) {
                        bytes += field.getKey().length() + least(field.getValue()) + 4;
                    }
                }
                yield bytes;
            }
            default -> 1;
        };
    }

    /** Returns the maximum number of such values in one request. */
    public static double maxInRequest(JsonNode schema) {
        return LARGEST_REQUEST / (least(schema) + 1);
    }

    /** Returns the maximum number of elements; infinite if the schema sets no bound. */
    public static double maxParts(JsonNode schema) {
        return switch (Tree.text(schema, "type")) {
            case "array" -> Tree.has(schema, "maxItems") ? Tree.number(schema, "maxItems") : Double.POSITIVE_INFINITY;
            case "object" ->
                !Tree.at(schema, "additionalProperties").isObject()
                        ? 1
                        : Tree.has(schema, "maxProperties")
                                ? Tree.number(schema, "maxProperties")
                                : Double.POSITIVE_INFINITY;
            default -> 1;
        };
    }
}
