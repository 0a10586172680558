package io.kvorum.apimachinery.patch;

import io.kvorum.apimachinery.schema.ObjectSchema.Field;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType.ListOf;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType.MapOf;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType.Reference;
import io.kvorum.apimachinery.type.Catalogue;
import java.util.List;

/** The schema information that merging needs at one path of an object. */
record MergeSchema(Catalogue catalogue, FieldType type) {
    static MergeSchema of(Catalogue catalogue, String schema) {
        return new MergeSchema(catalogue, new Reference(schema));
    }

    MergeSchema field(String name) {
        FieldType child = switch (type) {
            case Reference reference ->
                catalogue
                        .schema(reference.schema())
                        .flatMap(schema -> schema.field(name))
                        .map(Field::type)
                        .orElse(new FieldType.Free());
            case MapOf map -> map.value();
            case FieldType.Scalar _, ListOf _, FieldType.Free() -> new FieldType.Free();
        };
        return new MergeSchema(catalogue, child);
    }

    MergeSchema item() {
        return new MergeSchema(catalogue, type instanceof ListOf list ? list.item() : new FieldType.Free());
    }

    /** Returns true if a list here is merged, not replaced. */
    boolean isMergedList() {
        return type instanceof ListOf list && list.merge().patchStrategies().contains("merge");
    }

    /** Returns the fields that identify a list's elements in server-side apply. */
    List<String> listKeys() {
        return type instanceof ListOf list ? list.merge().mapKeys() : List.of();
    }

    /** Returns the server's default for a field of this object as a string; empty if there is no default. */
    String defaultText(String name) {
        if (!(type instanceof Reference reference)) {
            return "";
        }
        return catalogue
                .schema(reference.schema())
                .flatMap(schema -> schema.field(name))
                .map(field -> field.traits().defaultJson())
                .map(json -> json.replace("\"", ""))
                .orElse("");
    }

    /** Returns the field that identifies a list's elements; empty for a list of scalars. */
    String mergeKey() {
        if (type instanceof ListOf list && list.merge().patchMergeKey() != null) {
            return list.merge().patchMergeKey();
        }
        return "";
    }
}
