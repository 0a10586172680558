package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.schema.ObjectSchema.Field;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.Keeps;
import io.kvorum.apimachinery.type.Catalogue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Makes a tree conform to its schema: removes unknown fields and nulls, canonicalizes values, and fails on a value of the wrong type.
 * Single-use and not thread-safe.
 */
final class SchemaCoercion {
    private static final String OBJECT_META = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";
    private static final String CUSTOM_SUBRESOURCES =
            "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresources";
    private static final List<String> OF_ALL_OBJECTS = List.of("apiVersion", "kind", "metadata");

    private final Catalogue catalogue;
    private final List<String> unknown = new ArrayList<>();

    SchemaCoercion(Catalogue catalogue) {
        this.catalogue = catalogue;
    }

    /** Returns the paths of the unknown fields that were dropped. */
    List<String> unknownFields() {
        return unknown;
    }

    /** @throws TypeMismatch for the first value that does not match its field's type */
    void conform(ObjectNode object, String schemaName) {
        object(object, schemaName, DocumentPath.ROOT);
    }

    private void object(ObjectNode object, String schemaName, DocumentPath at) {
        Optional<ObjectSchema> schema = catalogue.schema(schemaName);
        if (schema.isEmpty()) {
            return;
        }
        Keeps keeps = schema.get().keeps();
        for (Map.Entry<String, JsonNode> entry : List.copyOf(object.properties())) {
            String name = entry.getKey();
            Optional<Field> field = schema.get().field(name);
            if (field.isEmpty()) {
                if (keeps != Keeps.ALL_FIELDS) {
                    object.remove(name);
                    reportUnknown(at.field(name));
                }
            } else if (entry.getValue().isNull()) {
                if (!field.get().traits().isNullable()) {
                    object.remove(name);
                }
            } else {
                boolean isStrict = keeps == Keeps.VALUES || (at.parent() == null && OF_ALL_OBJECTS.contains(name));
                JsonNode value = isStrict
                        ? value(entry.getValue(), field.get().type(), schemaName, at.field(name))
                        : valueIfFit(entry.getValue(), field.get().type(), schemaName, at.field(name));
                freeFormStructs(schemaName, value, at.field(name));
                if (name.equals("managedFields")
                        && value.isEmpty()
                        && at.indexed().equals("metadata")) {
                    // This list clears the field managers, whereas an absent list keeps them.
                    object.putArray(name).addObject();
                } else if (keeps == Keeps.VALUES && isLeftOut(value, field.get(), schemaName)) {
                    object.remove(name);
                } else {
                    object.set(name, value);
                }
            }
        }
    }

    /** Conforms the parts of a CustomResourceDefinition that are structs although the catalogue describes them as free-form. */
    private void freeFormStructs(String struct, JsonNode value, DocumentPath at) {
        if (struct.equals(NestedSchemas.SCHEMA)) {
            // Upstream decodes these separately and does not report their unknown fields.
            NestedSchemas.forEach(at.name(), value, nested -> new SchemaCoercion(catalogue).object(nested, struct, at));
        } else if (struct.equals(CUSTOM_SUBRESOURCES) && at.name().equals("status")) {
            ObjectNode status = expect(ObjectNode.class, value, struct, at, new FieldType.Free());
            status.propertyNames().forEach(name -> reportUnknown(at.field(name)));
            status.removeAll();
        }
    }

    private void reportUnknown(DocumentPath at) {
        if (unknown.size() < Limits.MAX_REPORTED_FIELDS) {
            unknown.add(at.indexed());
        }
    }

    /** In a custom resource a value of the wrong type is kept, so that validation reports it with all other errors. */
    private JsonNode valueIfFit(JsonNode value, FieldType type, String struct, DocumentPath at) {
        try {
            return value(value, type, struct, at);
        } catch (TypeMismatch e) {
            return value;
        }
    }

    /** Returns true for values that upstream omits: empty optional lists and maps, and empty strings in metadata. */
    private static boolean isLeftOut(JsonNode value, Field field, String schemaName) {
        return switch (field.type()) {
            case FieldType.ListOf _, FieldType.MapOf _ ->
                value.isEmpty() && !field.isRequired() && !GoFields.BUILT_IN.isAlwaysWritten(schemaName, field.name());
            case FieldType.Scalar _ ->
                schemaName.equals(OBJECT_META)
                        && value.isString()
                        && value.stringValue().isEmpty();
            case FieldType.Reference _, FieldType.Free() -> false;
        };
    }

    /** Returns the value in canonical form. Objects and arrays are modified in place. */
    private JsonNode value(JsonNode value, FieldType type, String struct, DocumentPath at) {
        return switch (type) {
            case FieldType.Scalar scalar -> ScalarForm.canonical(value, scalar, struct, at);
            case FieldType.Reference reference -> {
                object(expect(ObjectNode.class, value, struct, at, type), reference.schema(), at);
                yield value;
            }
            case FieldType.ListOf list -> {
                items(expect(ArrayNode.class, value, struct, at, type), list.item(), struct, at);
                yield value;
            }
            case FieldType.MapOf map -> {
                entries(expect(ObjectNode.class, value, struct, at, type), map.value(), struct, at);
                yield value;
            }
            case FieldType.Free() -> value;
        };
    }

    private void items(ArrayNode array, FieldType type, String struct, DocumentPath at) {
        for (int i = 0; i < array.size(); i++) {
            if (!array.get(i).isNull()) {
                array.set(i, value(array.get(i), type, struct, at.index(i)));
            } else if (!keepsNulls(struct)) {
                array.set(i, ScalarForm.zero(type));
            }
        }
    }

    private void entries(ObjectNode map, FieldType type, String struct, DocumentPath at) {
        for (Map.Entry<String, JsonNode> entry : map.properties()) {
            if (entry.getValue().isNull()) {
                entry.setValue(keepsNulls(struct) ? entry.getValue() : ScalarForm.zero(type));
            } else {
                entry.setValue(value(entry.getValue(), type, struct, at.field(entry.getKey())));
            }
        }
    }

    /** Nulls are kept in the lists and maps of custom resources, whose kind handles them. */
    private boolean keepsNulls(String struct) {
        return catalogue
                .schema(struct)
                .filter(schema -> schema.keeps() != Keeps.VALUES)
                .isPresent();
    }

    private static <T extends JsonNode> T expect(
            Class<T> form, JsonNode value, String struct, DocumentPath at, FieldType type) {
        if (!form.isInstance(value)) {
            throw TypeMismatch.of(value, struct, at, type);
        }
        return form.cast(value);
    }
}
