package io.kvorum.apimachinery.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes JSON trees by path. A value that is absent, null or of another type reads as empty. Thread-safe if the tree is not
 * modified concurrently.
 */
public final class Tree {
    private Tree() {}

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    public static ArrayNode array() {
        return JsonNodeFactory.instance.arrayNode();
    }

    /** Returns the node at the path, or a missing node if it is absent or null. */
    public static JsonNode at(JsonNode node, String... path) {
        JsonNode found = node;
        for (String step : path) {
            found = found.path(step);
        }
        return found.isNull() ? MissingNode.getInstance() : found;
    }

    public static boolean has(JsonNode node, String... path) {
        return !at(node, path).isMissingNode();
    }

    /** Returns the string at the path, or the empty string if there is none. */
    public static String text(JsonNode node, String... path) {
        return at(node, path).stringValue("");
    }

    /** Returns the integer at the path, or 0 if there is none. */
    public static long number(JsonNode node, String... path) {
        return at(node, path).longValue(0);
    }

    /** Returns the integer at the path, or the fallback if there is none. */
    public static long numberOr(long fallback, JsonNode node, String... path) {
        return at(node, path).longValue(fallback);
    }

    public static boolean flag(JsonNode node, String... path) {
        return at(node, path).booleanValue(false);
    }

    /** Returns the string, number or boolean at the path as text, or the empty string if there is none. */
    public static String scalar(JsonNode node, String... path) {
        JsonNode found = at(node, path);
        if (found.isString() || found.isIntegralNumber() || found.isBoolean()) {
            return found.asString();
        }
        return found.isValueNode() ? found.toString() : "";
    }

    /** Returns the elements of the list at the path; empty if there is no list. */
    public static List<JsonNode> list(JsonNode node, String... path) {
        JsonNode found = at(node, path);
        return found.isArray() ? List.copyOf(found.values()) : List.of();
    }

    /** Returns the objects in the list at the path, skipping other elements. */
    public static List<ObjectNode> objects(JsonNode node, String... path) {
        List<ObjectNode> objects = new ArrayList<>();
        for (JsonNode item : list(node, path)) {
            if (item instanceof ObjectNode object) {
                objects.add(object);
            }
        }
        return objects;
    }

    /** Returns the strings in the list at the path. */
    public static List<String> texts(JsonNode node, String... path) {
        return list(node, path).stream()
                .filter(JsonNode::isString)
                .map(JsonNode::stringValue)
                .toList();
    }

    /** Returns the string values of the object at the path, such as labels. */
    public static SortedMap<String, String> textMap(JsonNode node, String... path) {
        SortedMap<String, String> texts = new TreeMap<>();
        at(node, path).properties().forEach(entry -> {
            if (entry.getValue().isString()) {
                texts.put(entry.getKey(), entry.getValue().stringValue());
            }
        });
        return texts;
    }

    public static Optional<ObjectNode> objectAt(JsonNode node, String... path) {
        return at(node, path) instanceof ObjectNode object ? Optional.of(object) : Optional.empty();
    }

    /**
     * Returns the object in this field, creating it if the field is absent or null. A value of another type is kept, and a detached
     * object is returned.
     */
    public static ObjectNode ensureObject(ObjectNode node, String field) {
        JsonNode present = node.path(field);
        if (present instanceof ObjectNode object) {
            return object;
        }
        return present.isMissingNode() || present.isNull() ? node.putObject(field) : object();
    }

    /** Sets a field that is absent, null or an empty string, which upstream treats as unset. */
    public static void fill(ObjectNode node, String field, String value) {
        if (!has(node, field)
                || (at(node, field).isString() && text(node, field).isEmpty())) {
            node.put(field, value);
        }
    }

    public static void fill(ObjectNode node, String field, long value) {
        if (!has(node, field)) {
            node.set(field, whole(value));
        }
    }

    /** Returns the integer node that a parser would create, because nodes of different widths are not equal. */
    public static JsonNode whole(long value) {
        return value == (int) value
                ? JsonNodeFactory.instance.numberNode((int) value)
                : JsonNodeFactory.instance.numberNode(value);
    }

    public static void fill(ObjectNode node, String field, boolean value) {
        if (!has(node, field)) {
            node.put(field, value);
        }
    }
}
