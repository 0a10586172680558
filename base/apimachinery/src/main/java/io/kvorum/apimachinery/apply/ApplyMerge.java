package io.kvorum.apimachinery.apply;

import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Merges an apply configuration into an object, and removes the previously applied fields that the configuration no longer contains.
 * Stateless.
 */
final class ApplyMerge {
    private ApplyMerge() {}

    /**
     * Returns a new tree with the applied values merged into the live value. An applied null replaces a leaf, but leaves a granular map
     * or list unchanged, because other managers may own its content.
     */
    static JsonNode merge(@Nullable JsonNode live, JsonNode applied, OwnershipSchema shape) {
        boolean isNull = applied.isNull();
        if (live instanceof ObjectNode object
                && !object.isEmpty()
                && shape.isGranular()
                && (isNull || applied.isObject())) {
            ObjectNode merged = Tree.object();
            object.forEachEntry((name, value) -> merged.set(name, applied.has(name) ? value : value.deepCopy()));
            applied.properties()
                    .forEach(entry -> merged.set(
                            entry.getKey(),
                            merge(object.get(entry.getKey()), entry.getValue(), shape.field(entry.getKey()))));
            return merged;
        }
        if (live instanceof ArrayNode list
                && !list.isEmpty()
                && shape.isAssociative()
                && (isNull || applied.isArray())) {
            return lists(list, applied, shape);
        }
        return applied.deepCopy();
    }

    /**
     * Merges two lists. The applied elements keep the order of the configuration. The other live elements keep their order too, and each
     * is placed before the next element that both lists contain.
     */
    private static ArrayNode lists(ArrayNode live, JsonNode applied, OwnershipSchema shape) {
        Map<String, List<JsonNode>> before = shape.elements(live);
        Map<String, List<JsonNode>> wanted = shape.elements(applied);
        Deque<String> shared = new ArrayDeque<>(
                wanted.keySet().stream().filter(before::containsKey).toList());
        Deque<JsonNode> rest = new ArrayDeque<>(live.values());
        ArrayNode merged = Tree.array();
        wanted.forEach((element, items) -> {
            keepUntil(shared.peek(), rest, wanted, merged, shape);
            List<JsonNode> old = before.getOrDefault(element, List.of());
            merged.add(merge(old.size() == 1 ? old.getFirst() : null, items.getFirst(), shape.item()));
            if (!old.isEmpty()) {
                shared.remove();
            }
        });
        keepUntil(null, rest, wanted, merged, shape);
        return merged;
    }

    private static void keepUntil(
            @Nullable String end,
            Deque<JsonNode> rest,
            Map<String, List<JsonNode>> wanted,
            ArrayNode merged,
            OwnershipSchema shape) {
        while (!rest.isEmpty()) {
            String element = shape.element(rest.element());
            if (element.equals(end)) {
                return;
            }
            JsonNode item = rest.remove();
            if (!wanted.containsKey(element)) {
                merged.add(item.deepCopy());
            }
        }
    }

    /**
     * Removes, in place, the fields that were applied before and have no owner now. A struct is kept if any field in it has an owner. A
     * list element or map entry is kept only if a manager owns the element or entry itself.
     */
    static void prune(JsonNode value, FieldSet before, FieldSet owned, OwnershipSchema shape) {
        if (value instanceof ObjectNode object && shape.isGranular()) {
            for (String name : List.copyOf(object.propertyNames())) {
                String element = PathElement.field(name);
                if (!before.reaches(element)) {
                    continue;
                }
                if (shape.declares(name) ? !owned.reaches(element) : isReleased(element, before, owned)) {
                    object.remove(name);
                } else {
                    prune(object.get(name), before.below(element), owned.below(element), shape.field(name));
                }
            }
        } else if (value instanceof ArrayNode list && shape.isAssociative()) {
            list.removeIf(item -> isReleased(shape.element(item), before, owned));
            for (JsonNode item : list) {
                String element = shape.element(item);
                prune(item, before.below(element), owned.below(element), shape.item());
            }
        }
    }

    private static boolean isReleased(String element, FieldSet before, FieldSet owned) {
        return before.below(element).holdsSelf() && !owned.below(element).holdsSelf();
    }
}
