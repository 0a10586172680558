package io.kvorum.apimachinery.patch;

import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The elements of one list while a strategic merge patch is applied to it. Not thread-safe.
 *
 * <p>The merge key of ports is the number, although a TCP and a UDP port may share it. Elements with the same merge key are
 * distinguished by the schema's other list keys, or else by their order. The {@code $setElementOrder} directive that kubectl sends gives
 * their expected count: if the list has one UDP port 53 and the directive names 53 twice, a patch for TCP port 53 adds a port.
 */
final class KeyedElements {
    private final List<JsonNode> elements;
    private final MergeSchema shape;
    private final List<JsonNode> order;
    private final Set<Integer> changed = new HashSet<>();

    /** @param order the merge keys of all resulting elements, if the patch lists them; otherwise empty */
    KeyedElements(List<JsonNode> elements, MergeSchema shape, List<JsonNode> order) {
        this.elements = new ArrayList<>(elements);
        this.shape = shape;
        this.order = order;
    }

    List<JsonNode> elements() {
        return elements;
    }

    /**
     * Deletes the element with this key. If several elements have the key, deletes those that exceed the expected count, starting from
     * the end.
     */
    void delete(JsonNode key) {
        List<Integer> places = places(key);
        int kept = places.size() > 1 ? Math.min(wanted(key), places.size()) : 0;
        places.subList(kept, places.size()).reversed().forEach(place -> elements.remove(place.intValue()));
    }

    /** Merges a change into the matching element, or adds a new one. */
    void merge(JsonNode key, ObjectNode change) {
        int place = place(key, change);
        if (place < 0) {
            elements.add(StrategicMerge.objects(Tree.object(), change.deepCopy(), shape.item()));
            changed.add(elements.size() - 1);
        } else {
            ObjectNode present = (ObjectNode) elements.get(place);
            elements.set(place, StrategicMerge.objects(present, change.deepCopy(), shape.item()));
            changed.add(place);
        }
    }

    /** Returns the index of the element that the change applies to; negative for a new element. */
    private int place(JsonNode key, ObjectNode change) {
        List<Integer> places = places(key);
        if (places.size() <= 1 && wanted(key) <= 1) {
            return places.isEmpty() ? -1 : places.getFirst();
        }
        boolean isNewOneMissing = places.size() < wanted(key);
        List<Integer> free =
                places.stream().filter(place -> !changed.contains(place)).toList();
        boolean saysWhich = isNewOneMissing || otherKeys().stream().anyMatch(change::hasNonNull);
        return free.stream()
                .filter(place -> !saysWhich || isSame(elements.get(place), change))
                .findFirst()
                .orElse(isNewOneMissing || free.isEmpty() ? -1 : free.getFirst());
    }

    private List<Integer> places(JsonNode key) {
        return IntStream.range(0, elements.size())
                .filter(place ->
                        elements.get(place) instanceof ObjectNode present && key.equals(present.path(shape.mergeKey())))
                .boxed()
                .toList();
    }

    private int wanted(JsonNode key) {
        return (int) order.stream().filter(key::equals).count();
    }

    private boolean isSame(JsonNode element, ObjectNode change) {
        return otherKeys().stream().allMatch(other -> valueOf(other, element).equals(valueOf(other, change)));
    }

    private List<String> otherKeys() {
        return shape.listKeys().stream()
                .filter(key -> !key.equals(shape.mergeKey()))
                .toList();
    }

    private String valueOf(String field, JsonNode element) {
        String value = Tree.scalar(element, field);
        return value.isEmpty() ? shape.item().defaultText(field) : value;
    }
}
