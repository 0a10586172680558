package io.kvorum.apimachinery.apply;

import io.kvorum.apimachinery.patch.JsonEquality;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The difference between two states of an object. A JSON null is a value, so it differs from an absent field. Not thread-safe.
 *
 * @param changed the fields that were added or have another value
 */
record Comparison(FieldSet changed, FieldSet removed) {
    static Comparison of(JsonNode before, JsonNode after, OwnershipSchema shape) {
        Comparison comparison = new Comparison(new FieldSet(), new FieldSet());
        comparison.compare(before, after, shape);
        return comparison;
    }

    /** The fields that an apply configuration claims: its leaves, and each list element and map entry. */
    static FieldSet fieldsOf(JsonNode configuration, OwnershipSchema shape) {
        FieldSet fields = new FieldSet();
        collect(configuration, shape, fields);
        return fields;
    }

    private static void collect(JsonNode value, OwnershipSchema shape, FieldSet into) {
        if (value instanceof ObjectNode object && shape.isGranular() && !object.isEmpty()) {
            object.forEachEntry((name, child) -> {
                FieldSet below = into.below(PathElement.field(name));
                collect(child, shape.field(name), below);
                if (!shape.declares(name)) {
                    below.addSelf();
                }
            });
        } else if (value instanceof ArrayNode list && shape.isAssociative()) {
            for (JsonNode item : list) {
                FieldSet below = into.below(shape.element(item));
                collect(item, shape.item(), below);
                below.addSelf();
            }
        } else {
            into.addSelf();
        }
    }

    private Comparison below(String element) {
        return new Comparison(changed.below(element), removed.below(element));
    }

    private void compare(@Nullable JsonNode old, @Nullable JsonNode now, OwnershipSchema shape) {
        boolean isLeaf = isEmpty(old) && isEmpty(now);
        if (!isLeaf && shape.isGranular() && isA(ObjectNode.class, old) && isA(ObjectNode.class, now)) {
            objects(old == null ? NullNode.getInstance() : old, now == null ? NullNode.getInstance() : now, shape);
        } else if (!isLeaf && shape.isAssociative() && isA(ArrayNode.class, old) && isA(ArrayNode.class, now)) {
            lists(shape.elements(old), shape.elements(now), shape.item());
        } else if (old != null && now != null && !JsonEquality.of(old, now)) {
            changed.addSelf();
        }
        if (old == null) {
            changed.addSelf();
        } else if (now == null) {
            removed.addSelf();
        }
    }

    private static boolean isEmpty(@Nullable JsonNode value) {
        return value == null || value.isEmpty();
    }

    private static boolean isA(Class<? extends JsonNode> form, @Nullable JsonNode value) {
        return value == null || value.isNull() || form.isInstance(value);
    }

    private void objects(JsonNode old, JsonNode now, OwnershipSchema shape) {
        for (Map.Entry<String, JsonNode> field : now.properties()) {
            JsonNode before = old.get(field.getKey());
            JsonNode after = field.getValue();
            if (before == null && !after.isContainer()) {
                changed.below(PathElement.field(field.getKey())).addSelf();
            } else if (before == null || !before.equals(after)) {
                below(PathElement.field(field.getKey())).compare(before, after, shape.field(field.getKey()));
            }
        }
        for (Map.Entry<String, JsonNode> field : old.properties()) {
            if (!now.has(field.getKey())) {
                below(PathElement.field(field.getKey())).compare(field.getValue(), null, shape.field(field.getKey()));
            }
        }
    }

    /** Compares two lists. Elements that share a key are compared and owned as one value. */
    private void lists(Map<String, List<JsonNode>> before, Map<String, List<JsonNode>> after, OwnershipSchema item) {
        Set<String> elements = new LinkedHashSet<>(before.keySet());
        elements.addAll(after.keySet());
        for (String element : elements) {
            List<JsonNode> old = before.getOrDefault(element, List.of());
            List<JsonNode> now = after.getOrDefault(element, List.of());
            if (old.equals(now)) {
                continue;
            }
            Comparison below = below(element);
            if (old.size() == 1 || now.size() == 1) {
                below.compare(old.size() == 1 ? old.getFirst() : null, now.size() == 1 ? now.getFirst() : null, item);
            }
            if (now.size() > 1) {
                below.changed.addSelf();
            } else if (old.size() > 1) {
                below.removed.addSelf();
            }
        }
    }
}
