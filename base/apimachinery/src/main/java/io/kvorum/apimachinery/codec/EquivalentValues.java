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
    private EquivalentValues() {}

    /** Gives each value of {@code next} the form that it has in {@code old}, if the two are equivalent. */
    public static void keep(String schema, ObjectNode next, JsonNode old) {
        GoFields.Struct struct = GoFields.BUILT_IN.struct(schema);
        if (struct == null) {
            return;
        }
        for (Map.Entry<String, JsonNode> entry : next.properties()) {
            GoFields.Field field = struct.fields().get(entry.getKey());
            if (field != null) {
                entry.setValue(kept(field.type(), entry.getValue(), old.path(entry.getKey())));
            }
        }
    }

    private static JsonNode kept(FieldType type, JsonNode next, JsonNode old) {
        if (old.isMissingNode()) {
            return next;
        }
        if (type instanceof FieldType.ListOf && next.isEmpty() && old.isEmpty()) {
            return old;
        }
        if (type instanceof FieldType.Reference reference && next instanceof ObjectNode object) {
            keep(reference.schema(), object, old);
        } else if (type instanceof FieldType.ListOf list && next instanceof ArrayNode items) {
            for (int i = 0; i < items.size(); i++) {
                items.set(i, kept(list.item(), items.get(i), old.path(i)));
            }
        } else if (type instanceof FieldType.MapOf map && next instanceof ObjectNode entries) {
            for (Map.Entry<String, JsonNode> entry : entries.properties()) {
                entry.setValue(kept(map.value(), entry.getValue(), old.path(entry.getKey())));
            }
        } else if (type instanceof FieldType.Scalar scalar
                && scalar.form() == Form.QUANTITY
                && isRespelled(next, old)) {
            return old;
        }
        return next;
    }

    private static boolean isRespelled(JsonNode next, JsonNode old) {
        return !next.equals(old)
                && next.isString()
                && old.isString()
                && Quantity.parse(next.stringValue())
                                .amount()
                                .compareTo(Quantity.parse(old.stringValue()).amount())
                        == 0;
    }
}
