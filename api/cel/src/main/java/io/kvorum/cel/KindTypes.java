package io.kvorum.cel;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.schema.ObjectSchema.Field;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.Keeps;
import io.kvorum.apimachinery.type.Catalogue;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Derives CEL types from the schemas of kinds, for type checking. Formatted strings stay dynamic, because objects reach expressions as
 * JSON. Single use, not thread-safe.
 */
public final class KindTypes {
    private final Catalogue catalogue;
    /** The derived types by schema name. A type under construction counts as dynamic, because schemas can be recursive. */
    private final Map<String, ValueType> made = new HashMap<>();

    public KindTypes(Catalogue catalogue) {
        this.catalogue = catalogue;
    }

    /** @return {@link ValueType#ANY} for an unknown schema */
    public ValueType of(String schemaName) {
        ValueType known = made.get(schemaName);
        if (known == null) {
            made.put(schemaName, ValueType.ANY);
            known = catalogue.schema(schemaName).map(this::of).orElse(ValueType.ANY);
            made.put(schemaName, known);
        }
        return known;
    }

    private ValueType of(ObjectSchema schema) {
        if (schema.keeps() == Keeps.ALL_FIELDS) {
            return ValueType.ANY;
        }
        Map<String, ValueType> fields = new TreeMap<>();
        for (Field field : schema.fields()) {
            fields.put(field.name(), of(field.type()));
        }
        return ValueType.withFields("schema/" + schema.name(), fields);
    }

    private ValueType of(FieldType type) {
        return switch (type) {
            case FieldType.Scalar scalar ->
                switch (scalar.form()) {
                    case STRING -> ValueType.TEXT;
                    case BOOLEAN -> ValueType.BOOLEAN;
                    case INT32, INT64 -> ValueType.INTEGER;
                    case DOUBLE, QUANTITY, INT_OR_STRING, TIME, MICRO_TIME, DURATION, BASE64 -> ValueType.ANY;
                };
            case FieldType.Reference reference -> of(reference.schema());
            case FieldType.ListOf list -> ValueType.listOf(of(list.item()));
            case FieldType.MapOf map -> ValueType.mapOf(of(map.value()));
            case FieldType.Free _ -> ValueType.ANY;
        };
    }
}
