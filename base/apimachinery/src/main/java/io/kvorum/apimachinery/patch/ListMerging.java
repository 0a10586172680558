package io.kvorum.apimachinery.patch;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Merges lists in a strategic merge patch. Objects are identified by the merge key, and scalars by value. Patched elements take the
 * patch's order; the others keep theirs.
 */
final class ListMerging {
    private ListMerging() {}

    static ArrayNode merge(ArrayNode original, ArrayNode patch, MergeSchema shape) {
        List<JsonNode> before = List.copyOf(original.values());
        List<JsonNode> changes = new ArrayList<>(patch.values());
        List<JsonNode> merged = merged(before, changes, List.of(), shape);
        changes.removeIf(Directive::isPresent);
        return arranged(merged, keys(changes, shape), before, shape);
    }

    /** Merges like {@link #merge}, but orders the elements listed in {@code $setElementOrder} as given there. */
    static ArrayNode mergeInOrder(ArrayNode original, ArrayNode patch, ArrayNode order, MergeSchema shape) {
        List<JsonNode> before = List.copyOf(original.values());
        List<JsonNode> changes = List.copyOf(patch.values());
        List<JsonNode> orderedKeys = keys(List.copyOf(order.values()), shape);
        checkOrder(changes, orderedKeys, shape);
        if (!shape.isMergedList()) {
            return patch.isEmpty() ? original : StrategicMerge.withoutDirectives(patch);
        }
        return arranged(merged(before, changes, orderedKeys, shape), orderedKeys, before, shape);
    }

    private static void checkOrder(List<JsonNode> changes, List<JsonNode> order, MergeSchema shape) {
        int at = -1;
        for (JsonNode change : changes) {
            if (Directive.isPresent(change)) {
                continue;
            }
            JsonNode key = key(change, shape);
            int behind = at + 1;
            int found = order.subList(behind, order.size()).indexOf(key);
            if (found < 0) {
                throw ApiException.unclassified("The order in patch list:\n%s\n doesn't match %s list:\n%s\n"
                        .formatted(changes, "$setElementOrder", order));
            }
            at = behind + found;
        }
    }

    private static List<JsonNode> merged(
            List<JsonNode> before, List<JsonNode> changes, List<JsonNode> order, MergeSchema shape) {
        if (shape.mergeKey().isEmpty()) {
            List<JsonNode> all = new ArrayList<>(before);
            all.addAll(changes);
            return new ArrayList<>(all.stream().distinct().toList());
        }
        if (changes.stream().anyMatch(change -> Directive.of(change) == Directive.REPLACE)) {
            // Elements with the same key all stay, such as the addresses of a dual-stack Node.
            return changes.stream()
                    .filter(change -> !Directive.isPresent(change))
                    .map(StrategicMerge::withoutDirectives)
                    .toList();
        }
        KeyedElements merged = new KeyedElements(before, shape, order);
        for (JsonNode change : changes) {
            if (Directive.of(change) == Directive.DELETE) {
                merged.delete(key(change, shape));
            }
        }
        for (JsonNode change : changes) {
            if (!Directive.isPresent(change)) {
                merged.merge(key(change, shape), (ObjectNode) change);
            }
        }
        return merged.elements();
    }

    /** Returns the value that identifies an element. */
    private static JsonNode key(JsonNode element, MergeSchema shape) {
        if (shape.mergeKey().isEmpty()) {
            return element;
        }
        if (element instanceof ObjectNode object && object.has(shape.mergeKey())) {
            return object.get(shape.mergeKey());
        }
        throw ApiException.unclassified(
                "map: %s does not contain declared merge key: %s".formatted(element, shape.mergeKey()));
    }

    private static List<JsonNode> keys(List<JsonNode> elements, MergeSchema shape) {
        return elements.stream().map(element -> key(element, shape)).toList();
    }

    /**
     * Sorts the elements that {@code order} names. Each other element is placed before the first element that it originally preceded: a
     * b c with the order c a becomes b c a, because b preceded c.
     */
    private static ArrayNode arranged(
            List<JsonNode> elements, List<JsonNode> order, List<JsonNode> before, MergeSchema shape) {
        List<JsonNode> beforeKeys =
                before.stream().map(item -> keyOrNothing(item, shape)).toList();
        Set<JsonNode> isOrdered = order.stream().collect(Collectors.toSet());
        List<JsonNode> named = new ArrayList<>(elements.stream()
                .filter(item -> isOrdered.contains(keyOrNothing(item, shape)))
                .toList());
        named.sort(Comparator.comparingInt(item -> order.indexOf(keyOrNothing(item, shape))));
        List<JsonNode> others = elements.stream()
                .filter(item -> !isOrdered.contains(keyOrNothing(item, shape)))
                .toList();
        return interleaved(others, named, beforeKeys, shape);
    }

    private static ArrayNode interleaved(
            List<JsonNode> others, List<JsonNode> named, List<JsonNode> beforeKeys, MergeSchema shape) {
        ArrayNode list = Tree.array();
        int other = 0;
        int next = 0;
        while (other < others.size() || next < named.size()) {
            boolean takesOther = next >= named.size()
                    || (other < others.size() && stoodBefore(others.get(other), named.get(next), beforeKeys, shape));
            list.add(takesOther ? others.get(other++) : named.get(next++));
        }
        return list;
    }

    private static boolean stoodBefore(JsonNode first, JsonNode second, List<JsonNode> beforeKeys, MergeSchema shape) {
        int firstAt = beforeKeys.indexOf(keyOrNothing(first, shape));
        int secondAt = beforeKeys.indexOf(keyOrNothing(second, shape));
        return firstAt >= 0 && secondAt >= 0 && firstAt < secondAt;
    }

    private static JsonNode keyOrNothing(JsonNode element, MergeSchema shape) {
        return shape.mergeKey().isEmpty() ? element : element.path(shape.mergeKey());
    }
}
