package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.tree.Tree;
import java.util.Iterator;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Removes the fields that a structural schema does not declare. Stateless. */
final class SchemaPruning {
    private SchemaPruning() {}

    /**
     * Changes the value in place.
     *
     * @param isResource true if the value has apiVersion, kind and metadata without the schema declaring them
     * @return true if a field was removed
     */
    static boolean prune(JsonNode schema, JsonNode value, boolean isResource) {
        return prune(schema, value, isResource, false);
    }

    private static boolean prune(JsonNode schema, JsonNode value, boolean isResource, boolean isInPreservingList) {
        boolean preserves = isInPreservingList || Tree.flag(schema, SchemaKeywords.PRESERVE);
        boolean isPruned = false;
        if (value instanceof ObjectNode object) {
            isPruned = fields(schema, object, isResource || Tree.flag(schema, SchemaKeywords.EMBEDDED), preserves);
        } else if (value.isArray()) {
            for (JsonNode item : value) {
                isPruned |= prune(schema.path("items"), item, false, preserves);
            }
        }
        return isPruned;
    }

    private static boolean fields(JsonNode schema, ObjectNode object, boolean isResource, boolean preserves) {
        boolean isPruned = false;
        JsonNode others = schema.path("additionalProperties");
        for (Iterator<Map.Entry<String, JsonNode>> fields = object.properties().iterator(); fields.hasNext(); ) {
            Map.Entry<String, JsonNode> field = fields.next();
            if (isResource && SchemaKeywords.OF_RESOURCE.contains(field.getKey())) {
                continue;
            }
            JsonNode declared = schema.path("properties").path(field.getKey());
            if (!declared.isMissingNode() || !others.isMissingNode()) {
                isPruned |= prune(declared.isMissingNode() ? others : declared, field.getValue(), false, false);
            } else if (!preserves) {
                fields.remove();
                isPruned = true;
            }
        }
        return isPruned;
    }
}
