package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.Form;
import io.kvorum.model.Quantity;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps an update from replacing a value with an equivalent one: the quantity {@code 1.125} with {@code 1125m}, or a null list with
 * an empty one. Objects are compared as trees, so that would raise the generation or replace pods. Thread-safe.
 */
public final class EquivalentValues {
    private static final String POD_SPEC = "io.k8s.api.core.v1.PodSpec";

    private EquivalentValues() {}

    /** Gives each value of {@code next} the form that it has in {@code old}, if the two are equivalent. */
    public static void keep(String schema, ObjectNode next, JsonNode old) {
        keep(schema, next, old, false);
    }

    private static void keep(String schema, ObjectNode next, JsonNode old, boolean isInPod) {
        GoFields.Struct struct = GoFields.BUILT_IN.struct(schema);
        if (struct == null) {
            return;
        }
        for (Map.Entry<String, JsonNode> entry : next.properties()) {
            GoFields.Field field = struct.fields().get(entry.getKey());
            if (field != null) {
                entry.setValue(kept(
                        field.type(), entry.getValue(), old.path(entry.getKey()), isInPod || schema.equals(POD_SPEC)));
            }
        }
    }

    private static JsonNode kept(FieldType type, JsonNode next, JsonNode old, boolean isInPod) {
        if (old.isMissingNode()) {
            return next;
        }
        if (type instanceof FieldType.ListOf && next.isEmpty() && old.isEmpty()) {
            return old;
        }
        if (type instanceof FieldType.Reference reference && next instanceof ObjectNode object) {
            keep(reference.schema(), object, old, isInPod);
        } else if (type instanceof FieldType.ListOf list && next instanceof ArrayNode items) {
            for (int i = 0; i < items.size(); i++) {
                items.set(i, kept(list.item(), items.get(i), old.path(i), isInPod));
            }
        } else if (type instanceof FieldType.MapOf map && next instanceof ObjectNode entries) {
            for (Map.Entry<String, JsonNode> entry : entries.properties()) {
                entry.setValue(kept(map.value(), entry.getValue(), old.path(entry.getKey()), isInPod));
            }
        } else if (type instanceof FieldType.Scalar scalar
                && scalar.form() == Form.QUANTITY
                && isRespelled(next, old, isInPod)) {
            return old;
        }
        return next;
    }

    /** Upstream stores a quantity in another format, such as 1073741824 for 1Gi. In a pod spec that would replace the pods here. */
    private static boolean isRespelled(JsonNode next, JsonNode old, boolean isInPod) {
        if (next.equals(old) || !next.isString() || !old.isString()) {
            return false;
        }
        Quantity sent = Quantity.parse(next.stringValue());
        Quantity stored = Quantity.parse(old.stringValue());
        return isInPod
                ? sent.amount().compareTo(stored.amount()) == 0
                : sent.toString().equals(stored.toString());
    }
}
