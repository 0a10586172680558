package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.kinds.custom.rule.RuleDefinitions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Validates the OpenAPI keywords and Kubernetes extensions in each part of a schema. Stateless. */
final class SchemaKeywords {
    static final List<String> COMBINATIONS = List.of("allOf", "anyOf", "oneOf");
    static final String EMBEDDED = "x-kubernetes-embedded-resource";
    static final String INT_OR_STRING = "x-kubernetes-int-or-string";
    static final String PRESERVE = "x-kubernetes-preserve-unknown-fields";
    static final String LIST_TYPE = "x-kubernetes-list-type";
    static final String LIST_KEYS = "x-kubernetes-list-map-keys";
    static final String MAP_TYPE = "x-kubernetes-map-type";

    /** The fields of every resource, which its schema need not declare. */
    static final List<String> OF_RESOURCE = List.of("apiVersion", "kind", "metadata");

    private static final List<String> TYPES = List.of("array", "boolean", "integer", "number", "object", "string");
    private static final List<String> UNSUPPORTED =
            List.of("$ref", "additionalItems", "definitions", "dependencies", "id", "patternProperties");

    /** Keywords for which false, an empty string or an empty object is a value. */
    private static final Set<String> WITHOUT_ZERO_VALUE =
            Set.of("$ref", "additionalItems", "additionalProperties", "default", "not", PRESERVE, LIST_TYPE, MAP_TYPE);

    /**
     * The position of a schema.
     *
     * @param noDefaults why it may not have a default; empty if it may
     */
    private record Position(boolean isRoot, boolean isInMetadata, String noDefaults) {
        Position inside() {
            return new Position(false, isInMetadata, noDefaults);
        }
    }

    private SchemaKeywords() {}

    static boolean isSet(JsonNode schema, String keyword) {
        JsonNode value = Tree.at(schema, keyword);
        if (value.isMissingNode() || value.isNumber() || WITHOUT_ZERO_VALUE.contains(keyword)) {
            return !value.isMissingNode();
        }
        return value.isString() ? !value.stringValue().isEmpty() : value.booleanValue(!value.isEmpty());
    }

    /** True if the schema itself cannot be read as a structural one. */
    static boolean hasUnsupported(JsonNode schema) {
        return UNSUPPORTED.stream().anyMatch(keyword -> isSet(schema, keyword))
                || isSet(schema, "$schema")
                || schema.path("items").isArray()
                || (isSet(schema, PRESERVE) && !Tree.flag(schema, PRESERVE));
    }

    static void check(Field root) {
        check(root, new Position(true, false, ""));
    }

    private static void check(Field schema, Position position) {
        keywords(schema);
        if (!position.noDefaults.isEmpty() && schema.get("default").isPresent()) {
            schema.get("default").forbidden("must not be set " + position.noDefaults);
        }
        if (position.isInMetadata && schema.get(EMBEDDED).flag()) {
            schema.get(EMBEDDED).forbidden("must not be used inside of resource meta");
        }
        extensions(schema);
        RuleDefinitions.checkForm(schema);
        parts(schema, position);
    }

    private static void parts(Field schema, Position position) {
        boolean isResource = position.isRoot || schema.get(EMBEDDED).flag();
        schema.get("properties")
                .entries()
                .forEach((name, property) -> check(
                        property,
                        isResource && OF_RESOURCE.contains(name)
                                ? new Position(
                                        false, true, position.isRoot ? "in top-level " + name : position.noDefaults)
                                : position.inside()));
        if (schema.get("additionalProperties").value().isObject()) {
            check(
                    schema.get("additionalProperties"),
                    position.isInMetadata
                            ? new Position(false, true, "inside additionalProperties applying to object metadata")
                            : position.inside());
        }
        for (String keyword : List.of("items", "not")) {
            if (schema.get(keyword).value().isObject()) {
                check(schema.get(keyword), position.inside());
            }
        }
        for (String keyword : List.of("items", "allOf", "anyOf", "oneOf")) {
            schema.get(keyword).items().forEach(each -> check(each, position.inside()));
        }
        schema.get("definitions").entries().values().forEach(each -> check(each, position.inside()));
    }

    private static void keywords(Field schema) {
        for (String keyword : UNSUPPORTED) {
            if (isSet(schema.value(), keyword)) {
                schema.get(keyword).forbidden(keyword + " is not supported");
            }
        }
        Field type = schema.get("type");
        if (!type.isEmpty()) {
            type.oneOf(TYPES);
        }
        if (type.is("null")) {
            type.forbidden("type cannot be set to null, use nullable as an alternative");
        }
        if (!schema.get("items").items().isEmpty()) {
            schema.get("items").forbidden("items must be a schema object and not an array");
        }
        if (schema.get("uniqueItems").flag()) {
            schema.get("uniqueItems")
                    .forbidden("uniqueItems cannot be set to true since the runtime complexity becomes quadratic");
        }
        Field others = schema.get("additionalProperties");
        if (others.isPresent() && !others.flag() && !schema.get("properties").isEmpty()) {
            others.forbidden("additionalProperties and properties are mutual exclusive");
        }
    }

    private static void extensions(Field schema) {
        if (schema.get(PRESERVE).isPresent() && !schema.get(PRESERVE).flag()) {
            schema.get(PRESERVE).invalid("must be true or undefined");
        }
        if (schema.get(MAP_TYPE).isPresent()) {
            requireValue(schema.get("type"), "object", "if x-kubernetes-map-type is specified");
            schema.get(MAP_TYPE).oneOf(List.of("atomic", "granular"));
        }
        Field listType = schema.get(LIST_TYPE);
        if (listType.isPresent()) {
            requireValue(schema.get("type"), "array", "if x-kubernetes-list-type is specified");
            listType.oneOf(List.of("atomic", "set", "map"));
        }
        if (!schema.get(LIST_KEYS).isEmpty()) {
            requireValue(listType, "map", "if x-kubernetes-list-map-keys is non-empty");
        }
        if (listType.is("set") && schema.get("type").is("array")) {
            setItems(schema.get("items"));
        } else if (listType.is("map")) {
            mapItems(schema.get("items"), schema.get(LIST_KEYS));
        }
        if ((listType.is("set") || listType.is("map"))
                && schema.get("items", "nullable").flag()) {
            schema.get("items", "nullable")
                    .forbidden("cannot be nullable when x-kubernetes-list-type is " + listType.text());
        }
    }

    static void requireValue(Field field, String wanted, String condition) {
        if (!field.isPresent()) {
            field.required("must be %s %s".formatted(wanted, condition));
        } else if (!field.is(wanted)) {
            field.invalid("must be %s %s".formatted(wanted, condition));
        }
    }

    private static void setItems(Field items) {
        String detail = "must be atomic as item of a list with x-kubernetes-list-type=set";
        if (items.get("type").is("array")
                && items.get(LIST_TYPE).isPresent()
                && !items.get(LIST_TYPE).is("atomic")) {
            items.get(LIST_TYPE).invalid(detail);
        } else if (items.get("type").is("object") && !items.get(MAP_TYPE).is("atomic")) {
            items.get(MAP_TYPE).invalid(detail);
        }
    }

    private static void mapItems(Field items, Field keys) {
        if (keys.isEmpty()) {
            keys.required("must not be empty if x-kubernetes-list-type is map");
        }
        if (!items.isPresent()) {
            items.required("must have a schema if x-kubernetes-list-type is map");
        } else if (!items.value().isObject()) {
            items.invalid("must only have a single schema if x-kubernetes-list-type is map");
        } else if (!items.get("type").is("object")) {
            items.get("type").invalid("must be object if parent array's x-kubernetes-list-type is map");
        } else {
            mapKeys(items, keys);
        }
        for (String key : keys.texts()) {
            Field property = items.get("properties").key(key);
            if (property.isPresent()
                    && !property.get("default").isPresent()
                    && !items.get("required").texts().contains(key)) {
                property.get("default")
                        .required(
                                "this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property");
            }
            if (property.get("nullable").flag()) {
                property.get("nullable")
                        .forbidden("this property is in x-kubernetes-list-map-keys, so it cannot be nullable");
            }
        }
    }

    private static void mapKeys(Field items, Field keys) {
        Set<String> seen = new HashSet<>();
        for (String key : keys.texts()) {
            Field property = items.get("properties").key(key);
            if (!property.isPresent()) {
                keys.invalid("entries must all be names of item properties");
            } else if (property.get("type").is("array") || property.get("type").is("object")) {
                property.get("type").invalid("must be a scalar type if parent array's x-kubernetes-list-type is map");
            }
            if (!seen.add(key)) {
                keys.invalid("must not contain duplicate entries");
            }
        }
    }
}
