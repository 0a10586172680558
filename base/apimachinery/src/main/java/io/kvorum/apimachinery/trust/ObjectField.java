package io.kvorum.apimachinery.trust;

import io.kvorum.apimachinery.tree.Tree;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.MissingNode;

/**
 * A label, annotation, finalizer or other field of an API object. Immutable.
 *
 * @param key the name, a prefix of names followed by {@code *}, or a path such as {@code status.addresses}
 */
public record ObjectField(Type type, String key) {
    /** The part of an object that holds the key. */
    public enum Type {
        LABEL,
        ANNOTATION,
        FINALIZER,
        FIELD
    }

    public boolean isStatus() {
        return type == Type.FIELD && key.startsWith("status");
    }

    public boolean matches(String name) {
        return key.endsWith("*") ? name.regionMatches(0, key, 0, key.length() - 1) : name.equals(key);
    }

    /** Returns the matching fields that differ between two versions of an object, each with its full key. */
    public List<ObjectField> changes(JsonNode object, JsonNode old) {
        if (!key.endsWith("*")) {
            return differs(object, old) ? List.of(this) : List.of();
        }
        Set<String> after = new LinkedHashSet<>(names(object));
        Set<String> before = new LinkedHashSet<>(names(old));
        return Stream.concat(after.stream(), before.stream())
                .filter(this::matches)
                .distinct()
                .map(name -> new ObjectField(type, name))
                .filter(field -> type == Type.FINALIZER
                        ? after.contains(field.key) != before.contains(field.key)
                        : field.differs(object, old))
                .toList();
    }

    /** Returns the value, or a missing node. The value of a finalizer is {@code true}. */
    public JsonNode value(JsonNode object) {
        return switch (type) {
            case LABEL -> Tree.at(object, "metadata", "labels", key);
            case ANNOTATION -> Tree.at(object, "metadata", "annotations", key);
            case FINALIZER -> names(object).contains(key) ? BooleanNode.TRUE : MissingNode.getInstance();
            case FIELD -> Tree.at(object, key.split("\\."));
        };
    }

    private boolean differs(JsonNode object, JsonNode old) {
        JsonNode after = value(object);
        JsonNode before = value(old);
        return !after.equals(before) && !(isUnset(after) && isUnset(before));
    }

    private static boolean isUnset(JsonNode value) {
        return value.isMissingNode() || value.isNull() || (value.isContainer() && value.isEmpty());
    }

    private Collection<String> names(JsonNode object) {
        return switch (type) {
            case LABEL -> Tree.at(object, "metadata", "labels").propertyNames();
            case ANNOTATION -> Tree.at(object, "metadata", "annotations").propertyNames();
            case FINALIZER -> Tree.texts(object, "metadata", "finalizers");
            case FIELD -> List.of();
        };
    }

    @Override
    public String toString() {
        return type.name().toLowerCase(Locale.ROOT) + " " + key;
    }
}
