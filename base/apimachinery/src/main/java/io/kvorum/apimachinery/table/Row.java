package io.kvorum.apimachinery.table;

import io.kvorum.apimachinery.selector.LabelSelector;
import io.kvorum.apimachinery.selector.MalformedSelector;
import io.kvorum.apimachinery.tree.Tree;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** One object's cells, written from left to right. */
public final class Row {
    public static final int FEW = 3;

    public static final String NONE = "<none>";
    public static final String UNSET = "<unset>";
    public static final String UNKNOWN = "<unknown>";

    private final ObjectNode object;
    private final Instant now;
    private final ArrayNode cells = Tree.array();
    private final ArrayNode conditions = Tree.array();

    public Row(ObjectNode object, Instant now) {
        this.object = object;
        this.now = now;
    }

    public ObjectNode object() {
        return object;
    }

    public ArrayNode cells() {
        return cells;
    }

    public ArrayNode conditions() {
        return conditions;
    }

    public Row name() {
        return text(Tree.text(object, "metadata", "name"));
    }

    public Row text(String text) {
        cells.add(text);
        return this;
    }

    public Row number(long number) {
        cells.add(Tree.whole(number));
        return this;
    }

    public Row flag(boolean flag) {
        cells.add(flag);
        return this;
    }

    public Row age() {
        return since(Tree.text(object, "metadata", "creationTimestamp"));
    }

    public Row since(String timestamp) {
        return text(ago(timestamp));
    }

    public String ago(String timestamp) {
        return HumanDuration.since(timestamp, now);
    }

    public boolean isBeingDeleted() {
        return Tree.has(object, "metadata", "deletionTimestamp");
    }

    /** Adds the Completed row condition, which lets kubectl hide the row. */
    public void completed(String reason, String message) {
        conditions
                .addObject()
                .put("type", "Completed")
                .put("status", "True")
                .put("reason", reason)
                .put("message", message);
    }

    /** Adds two cells: the names and the images of a pod spec's containers. */
    public Row containers(JsonNode podSpec) {
        List<ObjectNode> containers = Tree.objects(podSpec, "containers");
        text(joined(containers, "name"));
        return text(joined(containers, "image"));
    }

    private static String joined(List<ObjectNode> objects, String field) {
        return objects.stream().map(each -> Tree.text(each, field)).collect(Collectors.joining(","));
    }

    public static String orElse(String text, String fallback) {
        return text.isEmpty() ? fallback : text;
    }

    /** Formats the first three items, followed by the number of remaining items. */
    public static String few(List<String> items, String nothing) {
        return few(items.subList(0, Math.min(items.size(), FEW)), items.size(), nothing);
    }

    /** @param first up to {@link #FEW} of {@code count} items */
    public static String few(List<String> first, long count, String nothing) {
        String list = first.isEmpty() ? nothing : String.join(",", first);
        return first.size() < count ? list + " + " + (count - first.size()) + " more..." : list;
    }

    /** Formats a label map as {@code a=b,c=d}. */
    public static String labels(JsonNode labels) {
        String text = Tree.textMap(labels).entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(","));
        return orElse(text, NONE);
    }

    /** Formats a label selector object as text. */
    public static String selector(JsonNode selector) {
        try {
            return orElse(LabelSelector.of(selector).toString(), NONE);
        } catch (MalformedSelector e) {
            return "<error>";
        }
    }

    /** Returns true if the object's status has the condition, and it is true. */
    public static boolean holds(JsonNode object, String condition) {
        return Tree.objects(object, "status", "conditions").stream()
                .anyMatch(each -> Tree.text(each, "type").equals(condition)
                        && Tree.text(each, "status").equals("True"));
    }
}
