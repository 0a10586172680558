package io.kvorum.apimachinery.apply;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.schema.ObjectSchema.Field;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType.ListOf;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType.MapOf;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType.Reference;
import io.kvorum.apimachinery.schema.ObjectSchema.Keeps;
import io.kvorum.apimachinery.type.Catalogue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The schema's rules for ownership at one position of an object. Immutable.
 *
 * @param isCustom whether the object is a custom resource, whose free-form maps are owned entry by entry
 */
record OwnershipSchema(
        Catalogue catalogue, FieldType type, @Nullable String mapType, boolean isCustom) {
    private static final String ATOMIC = "atomic";

    static OwnershipSchema of(Catalogue catalogue, String schema) {
        boolean isCustom = catalogue
                .schema(schema)
                .filter(root -> root.keeps() != Keeps.VALUES)
                .isPresent();
        return new OwnershipSchema(catalogue, new Reference(schema), null, isCustom);
    }

    private OwnershipSchema child(FieldType childType, @Nullable String childMapType) {
        return new OwnershipSchema(catalogue, childType, childMapType, isCustom);
    }

    private Optional<Field> declared(String name) {
        Optional<ObjectSchema> schema = schema();
        return schema.isEmpty() ? Optional.empty() : schema.get().field(name);
    }

    private Optional<ObjectSchema> schema() {
        return type instanceof Reference reference ? catalogue.schema(reference.schema()) : Optional.empty();
    }

    /** Returns true if the object here is owned field by field. */
    boolean isGranular() {
        if (mapType != null) {
            return !mapType.equals(ATOMIC);
        }
        return switch (type) {
            case Reference _ -> schema().map(schema -> !schema.isAtomic()).orElse(false);
            case MapOf _ -> true;
            case FieldType.Free() -> isCustom;
            case FieldType.Scalar _, ListOf _ -> false;
        };
    }

    /** Returns true if the name is a field of a struct, rather than the key of a map entry. */
    boolean declares(String name) {
        return declared(name).isPresent();
    }

    /** Returns true if the object here may have fields that the schema does not declare. */
    boolean isOpen() {
        return schema().map(schema ->
                        schema.keeps() == Keeps.ALL_FIELDS || schema.fields().isEmpty())
                .orElse(true);
    }

    OwnershipSchema field(String name) {
        Field field = declared(name).orElse(null);
        return field == null
                ? child(type instanceof MapOf map ? map.value() : new FieldType.Free(), null)
                : child(field.type(), field.traits().mapType());
    }

    /** Returns true if the list here is owned element by element. */
    boolean isAssociative() {
        return type instanceof ListOf list
                && ("map".equals(list.merge().listType())
                        || "set".equals(list.merge().listType()));
    }

    OwnershipSchema item() {
        return child(type instanceof ListOf list ? list.item() : new FieldType.Free(), null);
    }

    /** The list's elements by their key. Updates may store several with one key, such as two environment variables of one name. */
    Map<String, List<JsonNode>> elements(@Nullable JsonNode list) {
        Map<String, List<JsonNode>> elements = new LinkedHashMap<>();
        if (list != null) {
            list.forEach(item -> elements.computeIfAbsent(element(item), _ -> new ArrayList<>(1))
                    .add(item));
        }
        return elements;
    }

    String element(JsonNode item) {
        return keyFields().isEmpty() || !item.isObject() ? PathElement.value(item) : PathElement.keys(keys(item));
    }

    List<String> keyFields() {
        return type instanceof ListOf list ? list.merge().mapKeys() : List.of();
    }

    /** The key fields that an element has, or has defaults for. */
    SortedMap<String, JsonNode> keys(JsonNode item) {
        SortedMap<String, JsonNode> keys = new TreeMap<>();
        for (String key : keyFields()) {
            if (item.hasNonNull(key)) {
                keys.put(key, item.get(key));
            } else {
                item().declared(key).flatMap(this::defaultOf).ifPresent(fallback -> keys.put(key, fallback));
            }
        }
        return keys;
    }

    /** Returns the field's default. A required string or number of a built-in type defaults to its zero value. */
    private Optional<JsonNode> defaultOf(Field field) {
        String json = field.traits().defaultJson();
        if (json == null && !isCustom && field.isRequired() && field.type() instanceof FieldType.Scalar scalar) {
            json = scalar.form() == ObjectSchema.Form.STRING ? "\"\"" : "0";
        }
        return Optional.ofNullable(json).map(JsonMapper.shared()::readTree);
    }
}
