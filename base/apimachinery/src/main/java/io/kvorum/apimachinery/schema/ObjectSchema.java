package io.kvorum.apimachinery.schema;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The fields of one type.
 *
 * @param name such as {@code io.k8s.api.core.v1.Pod}
 * @param isAtomic whether server-side apply replaces it as a whole (map type {@code atomic})
 * @param keeps which fields survive pruning
 */
public record ObjectSchema(String name, String description, List<Field> fields, boolean isAtomic, Keeps keeps) {
    /** The fields of a client's object that survive pruning. */
    public enum Keeps {
        /** Keeps what a Go struct would: known fields, except nulls and empty optional lists and maps. */
        VALUES,
        /** Keeps known fields exactly as they were written. */
        KNOWN_FIELDS,
        /** Keeps all fields, including unknown ones. */
        ALL_FIELDS
    }

    public ObjectSchema {
        fields = List.copyOf(fields);
    }

    public ObjectSchema(String name, String description, List<Field> fields, boolean isAtomic) {
        this(name, description, fields, isAtomic, Keeps.VALUES);
    }

    public ObjectSchema(String name, String description, List<Field> fields) {
        this(name, description, fields, false);
    }

    public Optional<Field> field(String fieldName) {
        for (Field field : fields) {
            if (field.name().equals(fieldName)) {
                return Optional.of(field);
            }
        }
        return Optional.empty();
    }

    /** @param isRequired whether upstream's OpenAPI lists it as required */
    public record Field(String name, FieldType type, String description, boolean isRequired, Traits traits) {
        public Field(String name, FieldType type, String description, boolean isRequired) {
            this(name, type, description, isRequired, Traits.NONE);
        }
    }

    /**
     * Optional attributes of a field.
     *
     * @param defaultJson the default value as JSON; null for none
     * @param mapType {@code atomic} or {@code granular}, which overrides the field's type; null for none
     * @param patchStrategies of strategic merge, also for fields that are not lists (a Deployment's strategy retains keys)
     * @param isNullable whether null is a value that differs from an absent field
     * @param declared the field's schema in its CustomResourceDefinition, which is published unchanged; must not be modified
     */
    public record Traits(
            @Nullable String defaultJson,
            @Nullable String mapType,
            List<String> patchStrategies,
            boolean isNullable,
            @Nullable JsonNode declared) {
        public static final Traits NONE = new Traits(null, null, List.of());

        public Traits(@Nullable String defaultJson, @Nullable String mapType, List<String> patchStrategies) {
            this(defaultJson, mapType, patchStrategies, false, null);
        }

        public Traits {
            patchStrategies = List.copyOf(patchStrategies);
        }
    }

    /** The type of a field. */
    public sealed interface FieldType {
        /** A scalar; {@code allowed} lists the values of an enumeration, and is empty otherwise. */
        record Scalar(Form form, List<String> allowed) implements FieldType {
            public Scalar {
                allowed = List.copyOf(allowed);
            }
        }

        /** Another type, by its name in the catalogue. */
        record Reference(String schema) implements FieldType {}

        /**
         * A list.
         *
         * @param merge how a patch or an apply merges the list
         */
        record ListOf(FieldType item, ListMerge merge) implements FieldType {}

        /** A map with string keys. */
        record MapOf(FieldType value) implements FieldType {}

        /** Any JSON value (RawExtension, JSON, FieldsV1). */
        record Free() implements FieldType {}
    }

    /** The JSON type of a scalar. */
    public enum Form {
        STRING,
        BOOLEAN,
        INT32,
        INT64,
        DOUBLE,
        QUANTITY,
        INT_OR_STRING,
        TIME,
        MICRO_TIME,
        DURATION,
        BASE64
    }

    /**
     * The merge strategy of a list.
     *
     * @param listType {@code atomic}, {@code set}, {@code map}; null if upstream specifies none (atomic)
     * @param mapKeys the keys of a {@code map} list, for server-side apply
     * @param patchStrategies of strategic merge: {@code merge}, {@code replace}, {@code retainKeys}
     * @param patchMergeKey the key of strategic merge; null for none
     */
    public record ListMerge(
            @Nullable String listType,
            List<String> mapKeys,
            List<String> patchStrategies,
            @Nullable String patchMergeKey) {
        public static final ListMerge ATOMIC = new ListMerge(null, List.of(), List.of(), null);

        public ListMerge {
            mapKeys = List.copyOf(mapKeys);
            patchStrategies = List.copyOf(patchStrategies);
        }
    }
}
