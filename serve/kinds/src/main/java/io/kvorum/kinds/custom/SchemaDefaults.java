package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.codec.Limits;
import io.kvorum.apimachinery.codec.TreeSize;
import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Fills absent fields with the defaults of a structural schema, from the outside in: a default may need some itself. Stateless. */
final class SchemaDefaults {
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
        switch (value) {
            case ObjectNode object -> {
                for (Map.Entry<String, JsonNode> property :
                        Tree.at(schema, "properties").properties()) {
                    JsonNode standard = Tree.at(property.getValue(), "default");
                    removeNull(object, property.getKey(), property.getValue());
                    if (!object.has(property.getKey()) && !standard.isMissingNode()) {
                        added.add(standard);
                        object.set(property.getKey(), standard.deepCopy());
                    }
                    fill(property.getValue(), object.path(property.getKey()), added);
                }
                JsonNode others = Tree.at(schema, "additionalProperties");
                if (others.isObject()) {
                    List.copyOf(object.propertyNames()).forEach(name -> removeNull(object, name, others));
                    object.forEach(each -> fill(others, each, added));
                }
            }
            case ArrayNode array -> array.forEach(each -> fill(Tree.at(schema, "items"), each, added));
            default -> {}
        }
    }

    /** A null where the schema has none means an absent field. */
    private static void removeNull(ObjectNode object, String name, JsonNode schema) {
        if (object.path(name).isNull() && !Tree.flag(schema, "nullable")) {
            object.remove(name);
        }
    }
}
