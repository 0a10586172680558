package io.kvorum.apimachinery.apply;

import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A set of field paths in {@code fieldsV1} notation: {@code f:} is a field, {@code k:} a list element by its keys,
 * {@code v:} a list element by its value, and {@code .} the path itself. Mutable; not thread-safe.
 *
 * <pre>
 *   {"f:spec":{"f:containers":{"k:{\"name\":\"web\"}":{".":{},"f:image":{}}}}}
 * </pre>
 */
final class FieldSet {
    private static final String SELF = ".";

    private boolean holdsSelf;
    private final TreeMap<String, FieldSet> children = new TreeMap<>();

    static FieldSet parse(JsonNode fields) {
        FieldSet set = new FieldSet();
        if (fields instanceof ObjectNode object) {
            object.forEachEntry((element, below) -> {
                if (element.equals(SELF)) {
                    set.holdsSelf = true;
                } else {
                    FieldSet child = parse(below);
                    child.holdsSelf |= child.children.isEmpty();
                    set.children.put(element, child);
                }
            });
        }
        return set;
    }

    ObjectNode toJson() {
        ObjectNode json = Tree.object();
        if (holdsSelf && hasChildren()) {
            json.putObject(SELF);
        }
        for (Map.Entry<String, FieldSet> child : children.entrySet()) {
            if (!child.getValue().isEmpty()) {
                json.set(child.getKey(), child.getValue().toJson());
            }
        }
        return json;
    }

    boolean isEmpty() {
        return !holdsSelf && !hasChildren();
    }

    private boolean hasChildren() {
        if (children.isEmpty()) {
            return false;
        }
        for (FieldSet child : children.values()) {
            if (!child.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    boolean holdsSelf() {
        return holdsSelf;
    }

    void addSelf() {
        holdsSelf = true;
    }

    void removeSelf() {
        holdsSelf = false;
    }

    /** Returns the subtree of one element, creating it if necessary. */
    FieldSet below(String element) {
        return children.computeIfAbsent(element, _ -> new FieldSet());
    }

    List<String> elements() {
        return List.copyOf(children.keySet());
    }

    /** Returns true if anything at or below the element is in the set. */
    boolean reaches(String element) {
        FieldSet child = children.get(element);
        return child != null && !child.isEmpty();
    }

    void remove(String element) {
        children.remove(element);
    }

    /** If the schema has made a list or map atomic, replaces the paths inside it with the path of the whole list or map. */
    void collapseAtomic(OwnershipSchema shape) {
        children.forEach((element, child) -> {
            if (!child.hasChildren()) {
                return;
            }
            OwnershipSchema below =
                    PathElement.isField(element) ? shape.field(PathElement.fieldName(element)) : shape.item();
            if (below.isGranular() || below.isAssociative()) {
                child.collapseAtomic(below);
            } else {
                child.children.clear();
                child.holdsSelf = true;
            }
        });
    }

    FieldSet copy() {
        FieldSet copy = new FieldSet();
        copy.addAll(this);
        return copy;
    }

    FieldSet addAll(FieldSet others) {
        holdsSelf |= others.holdsSelf;
        others.children.forEach((element, child) -> below(element).addAll(child));
        return this;
    }

    FieldSet removeAll(FieldSet others) {
        holdsSelf &= !others.holdsSelf;
        others.children.forEach((element, other) -> {
            FieldSet child = children.get(element);
            if (child != null) {
                child.removeAll(other);
                if (child.isEmpty()) {
                    children.remove(element);
                }
            }
        });
        return this;
    }

    FieldSet sharedWith(FieldSet others) {
        FieldSet shared = new FieldSet();
        shared.holdsSelf = holdsSelf && others.holdsSelf;
        children.forEach((element, child) -> {
            FieldSet other = others.children.get(element);
            if (other != null) {
                FieldSet both = child.sharedWith(other);
                if (!both.isEmpty()) {
                    shared.children.put(element, both);
                }
            }
        });
        return shared;
    }

    /** Returns every path as messages show it, such as {@code .spec.containers[name="web"].image}. */
    List<String> paths() {
        List<String> paths = new ArrayList<>();
        collect("", paths);
        return paths;
    }

    private void collect(String prefix, List<String> paths) {
        children.forEach((element, child) -> {
            if (child.holdsSelf) {
                paths.add(prefix + PathElement.text(element));
            }
        });
        children.forEach((element, child) -> child.collect(prefix + PathElement.text(element), paths));
    }

    @Override
    public String toString() {
        return toJson().toString();
    }
}
