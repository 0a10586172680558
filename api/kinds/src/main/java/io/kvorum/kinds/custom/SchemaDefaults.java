package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.codec.Limits;
import io.kvorum.apimachinery.codec.TreeSize;
import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Applies the defaults of a structural schema, from the outside in because a default may need defaults itself. Also removes nulls
 * that the schema does not allow, and writes {@code 1.0} as {@code 1} in integer fields. Stateless.
 */
final class SchemaDefaults {
    private static final double LARGEST_EXACT_INTEGER = 0x1p53 - 1;

    private SchemaDefaults() {}

    /**
     * Changes the value in place.
     *
     * @throws io.kvorum.apimachinery.status.ApiException 413 when the defaults add more than a request may hold
     */
    static void fill(JsonNode schema, JsonNode value) {
        fill(schema, value, new TreeSize(Limits.UPSTREAM));
    }

    private static void fill(JsonNode schema, JsonNode value, TreeSize added) {
        if (value instanceof ObjectNode object) {
            for (Map.Entry<String, JsonNode> property :
                    Tree.at(schema, "properties").properties()) {
                field(property.getValue(), object, property.getKey(), added);
            }
            JsonNode others = Tree.at(schema, "additionalProperties");
            if (others.isObject()) {
                List.copyOf(object.propertyNames()).forEach(name -> field(others, object, name, added));
            }
        } else if (value instanceof ArrayNode array && Tree.has(schema, "items")) {
            for (int i = 0; i < array.size(); i++) {
                JsonNode item = filled(schema.path("items"), array.get(i), added);
                if (!item.isMissingNode()) {
                    array.set(i, item);
                }
            }
        }
    }

    private static void field(JsonNode schema, ObjectNode object, String name, TreeSize added) {
        JsonNode value = filled(schema, object.path(name), added);
        if (value.isMissingNode()) {
            object.remove(name);
        } else {
            object.set(name, value);
        }
    }

    /** @return a missing node for an absent value without a default */
    private static JsonNode filled(JsonNode schema, JsonNode given, TreeSize added) {
        JsonNode value = given;
        if (value.isMissingNode() || (value.isNull() && !Tree.flag(schema, "nullable"))) {
            value = Tree.at(schema, "default");
            if (value.isMissingNode()) {
                return value;
            }
            added.add(value);
            value = value.deepCopy();
        }
        fill(schema, value, added);
        boolean wantsInteger =
                Tree.text(schema, "type").equals("integer") || Tree.flag(schema, SchemaKeywords.INT_OR_STRING);
        return (wantsInteger && value.isFloatingPointNumber() && isWhole(value.doubleValue()))
                ? Tree.whole((long) value.doubleValue())
                : value;
    }

    static boolean isWhole(double number) {
        return Math.abs(number) <= LARGEST_EXACT_INTEGER && number == Math.rint(number);
    }
}
