package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.Form;
import io.kvorum.model.Quantity;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Makes equivalent values of two versions of an object equal, because objects are compared as trees. Otherwise an update that changes
 * nothing would raise the generation or be rejected for an immutable field. One instance serves one comparison.
 */
public final class EquivalentValues {
    private final boolean ignoresFormat;
    private boolean hasOtherFormat;

    private EquivalentValues(boolean ignoresFormat) {
        this.ignoresFormat = ignoresFormat;
    }

    /**
     * Keeps the stored form of each value that upstream treats as equal to the new value: {@code 1.125} for {@code 1125m}, or a null
     * list for an empty one.
     *
     * @return whether a quantity has the same amount in another format, such as 1073741824 for 1Gi; upstream stores the new format
     */
    public static boolean keep(String schema, ObjectNode next, JsonNode old) {
        EquivalentValues values = new EquivalentValues(false);
        values.align(schema, next, old);
        return values.hasOtherFormat;
    }

    /** Returns a copy of {@code old} in which each quantity whose amount is unchanged has the same format as in {@code next}. */
    public static ObjectNode reformatted(String schema, ObjectNode old, ObjectNode next) {
        ObjectNode copy = old.deepCopy();
        new EquivalentValues(true).align(schema, copy, next);
        return copy;
    }

    private void align(String schema, ObjectNode changed, JsonNode model) {
        GoFields.Struct struct = GoFields.BUILT_IN.struct(schema);
        if (struct == null) {
            return;
        }
        for (Map.Entry<String, JsonNode> entry : changed.properties()) {
            GoFields.Field field = struct.fields().get(entry.getKey());
            if (field != null) {
                entry.setValue(aligned(field.type(), entry.getValue(), model.path(entry.getKey())));
            }
        }
    }

    private JsonNode aligned(FieldType type, JsonNode value, JsonNode model) {
        if (model.isMissingNode()) {
            return value;
        }
        if (type instanceof FieldType.ListOf && value.isEmpty() && model.isEmpty()) {
            return model;
        }
        if (type instanceof FieldType.Reference reference && value instanceof ObjectNode object) {
            align(reference.schema(), object, model);
        } else if (type instanceof FieldType.ListOf list && value instanceof ArrayNode items) {
            for (int i = 0; i < items.size(); i++) {
                items.set(i, aligned(list.item(), items.get(i), model.path(i)));
            }
        } else if (type instanceof FieldType.MapOf map && value instanceof ObjectNode entries) {
            for (Map.Entry<String, JsonNode> entry : entries.properties()) {
                entry.setValue(aligned(map.value(), entry.getValue(), model.path(entry.getKey())));
            }
        } else if (type instanceof FieldType.Scalar scalar && scalar.form() == Form.QUANTITY) {
            return alignedQuantity(value, model);
        }
        return value;
    }

    private JsonNode alignedQuantity(JsonNode value, JsonNode model) {
        if (value.equals(model) || !value.isString() || !model.isString()) {
            return value;
        }
        Quantity one = Quantity.parse(value.stringValue());
        Quantity other = Quantity.parse(model.stringValue());
        if (one.amount().compareTo(other.amount()) != 0) {
            return value;
        }
        if (ignoresFormat || one.toString().equals(other.toString())) {
            return model;
        }
        hasOtherFormat = true;
        return value;
    }
}
