package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.codec.GoFields.Field;
import io.kvorum.apimachinery.codec.GoFields.Struct;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType.Scalar;
import io.kvorum.apimachinery.schema.ObjectSchema.Form;
import io.kvorum.apimachinery.tree.WholeNumbers;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives an object of a built-in type the form that it has after a round trip through upstream's Go struct, so that two objects
 * with the same meaning are equal trees. Empty optional fields are removed, and fields that Go always writes are added. Works in
 * place and leaves values of the wrong type alone. Thread-safe.
 */
public final class Normalizer {
    private static final String CORE_TYPES = "io.k8s.api.core.v1.";

    private static final String METADATA_TYPES = "io.k8s.apimachinery.";
    private static final String DEFINITION_TYPES = "io.k8s.apiextensions-apiserver.";
    private static final Normalizer FOR_STORAGE = new Normalizer(false);
    private static final Normalizer FOR_REQUESTS = new Normalizer(true);

    private final boolean isForRequest;

    private Normalizer(boolean isForRequest) {
        this.isForRequest = isForRequest;
    }

    /**
     * Gives the object the form in which it is stored and served. In a custom resource, only converts whole numbers such as 1.0 to
     * integers.
     */
    public static void normalize(String schema, ObjectNode object) {
        if (GoFields.BUILT_IN.struct(schema) == null) {
            WholeNumbers.in(object);
            return;
        }
        // Upstream stores CustomResourceDefinitions as JSON, which unlike protobuf distinguishes an empty list from
        // null.
        (schema.startsWith(DEFINITION_TYPES) ? FOR_REQUESTS : FOR_STORAGE).object(schema, object);
    }

    /** Like {@link #normalize}, but keeps an empty list in a field that Go always writes, so that the field manager owns the list. */
    public static void normalizeRequest(String schema, ObjectNode object) {
        FOR_REQUESTS.object(schema, object);
    }

    /** Returns true if the field is absent whenever it is zero. Optional fields and those of custom resources keep a zero. */
    public static boolean omitsZero(String schema, String name) {
        Struct struct = GoFields.BUILT_IN.struct(schema);
        Field field = struct == null ? null : struct.fields().get(name);
        return field != null && !field.isPointer();
    }

    /** The names of the fields that every normalized object of the type has. */
    public static List<String> alwaysWritten(String schema) {
        Struct struct = GoFields.BUILT_IN.struct(schema);
        return struct == null ? List.of() : struct.alwaysWrittenNames();
    }

    private void object(String schema, ObjectNode object) {
        Struct struct = GoFields.BUILT_IN.struct(schema);
        if (struct == null) {
            return;
        }
        for (Iterator<Map.Entry<String, JsonNode>> entries = object.properties().iterator(); entries.hasNext(); ) {
            if (!normalizeField(struct, entries.next())) {
                entries.remove();
            }
        }
        for (Field field : struct.alwaysWritten()) {
            if (!object.has(field.name())) {
                object.set(field.name(), absent(field));
            }
        }
    }

    /** Returns false if the field is to be removed. */
    private boolean normalizeField(Struct struct, Map.Entry<String, JsonNode> entry) {
        boolean isSchema = struct.name().equals(NestedSchemas.SCHEMA);
        Field field = struct.fields().get(entry.getKey());
        if (field == null) {
            return !isSchema; // a nested schema keeps no unknown keys
        }
        JsonNode value = entry.getValue();
        if (isPointerToZeroTime(struct, field, value)) {
            entry.setValue(isForRequest ? value : NullNode.getInstance());
            return true;
        }
        if (value.isNull() || (!field.isPointer() && isEmpty(field.type(), value))) {
            if (field.isAlwaysWritten() && !(isForRequest && value.isArray())) {
                entry.setValue(absent(field));
            }
            return field.isAlwaysWritten();
        }
        entry.setValue(value(struct, field.type(), value));
        if (isSchema) {
            NestedSchemas.forEach(field.name(), value, nested -> object(NestedSchemas.SCHEMA, nested));
        }
        return true;
    }

    /**
     * Returns true for an optional time field that holds the zero time. Such a field counts as set while the request is processed, and
     * is then written as null. Returns false for object metadata, which omits such a field.
     */
    private static boolean isPointerToZeroTime(Struct struct, Field field, JsonNode value) {
        return field.type() instanceof Scalar scalar
                && (scalar.form() == Form.TIME || scalar.form() == Form.MICRO_TIME)
                && !field.isAlwaysWritten()
                && ScalarForm.isZero(value, scalar.form())
                && !struct.name().startsWith(METADATA_TYPES);
    }

    private static boolean isEmpty(FieldType type, JsonNode value) {
        return switch (type) {
            case Scalar scalar -> ScalarForm.isZero(value, scalar.form());
            case FieldType.ListOf _, FieldType.MapOf _ -> value.isContainer() && value.isEmpty();
            case FieldType.Reference _, FieldType.Free() -> false;
        };
    }

    private JsonNode absent(Field field) {
        boolean isNull = field.isPointer()
                || switch (field.type()) {
                    case Scalar scalar ->
                        scalar.form() == Form.TIME || scalar.form() == Form.MICRO_TIME || scalar.form() == Form.BASE64;
                    case FieldType.ListOf _, FieldType.MapOf _, FieldType.Free() -> true;
                    case FieldType.Reference _ -> false;
                };
        return isNull ? NullNode.getInstance() : zero(field.type());
    }

    private JsonNode zero(FieldType type) {
        JsonNode zero = ScalarForm.zero(type);
        if (type instanceof FieldType.Reference(String schema)) {
            object(schema, (ObjectNode) zero);
        }
        return zero;
    }

    private JsonNode value(Struct owner, FieldType type, JsonNode value) {
        if (value.isNull()) {
            return zero(type);
        }
        if (type instanceof FieldType.Reference reference && value instanceof ObjectNode object) {
            object(reference.schema(), object);
        } else if (type instanceof FieldType.ListOf list && value instanceof ArrayNode items) {
            for (int i = 0; i < items.size(); i++) {
                items.set(i, value(owner, list.item(), items.get(i)));
            }
        } else if (type instanceof FieldType.MapOf map && value instanceof ObjectNode entries) {
            boolean isResourceList = isResourceList(owner, map);
            for (Map.Entry<String, JsonNode> entry : entries.properties()) {
                JsonNode normalized = value(owner, map.value(), entry.getValue());
                entry.setValue(isResourceList ? ScalarForm.roundedUpToMilli(normalized) : normalized);
            }
        }
        return value;
    }

    private static boolean isResourceList(Struct owner, FieldType.MapOf map) {
        return map.value() instanceof Scalar scalar
                && scalar.form() == Form.QUANTITY
                && owner.name().startsWith(CORE_TYPES);
    }
}
