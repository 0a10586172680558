package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.custom.rule.RuleDefinitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Validates the schema in a CustomResourceDefinition. Stateless. */
public final class SchemaDefinition {
    /**
     * The keywords that are forbidden at the schema's root with a status subresource. Spec and status are then validated separately, so
     * the root cannot relate them to each other.
     */
    private static final List<String> NOT_AT_ROOT_WITH_STATUS = List.of(
            "$ref",
            "$schema",
            "additionalItems",
            "additionalProperties",
            "allOf",
            "anyOf",
            "default",
            "definitions",
            "dependencies",
            "enum",
            "id",
            "maxProperties",
            "minProperties",
            "not",
            "nullable",
            "oneOf",
            "patternProperties",
            "x-kubernetes-embedded-resource",
            "x-kubernetes-int-or-string",
            "x-kubernetes-list-map-keys",
            "x-kubernetes-list-type",
            "x-kubernetes-map-type");

    private SchemaDefinition() {}

    /**
     * Validates the schema in stages: structure, defaults, then CEL rules. Each stage relies on the previous stage. Keywords are always
     * validated.
     */
    public static void check(Field schema, boolean hasStatus) {
        ValidationErrors problems = schema.problems();
        int start = problems.count();
        if (hasStatus) {
            rootWithStatus(schema);
        }
        if (schema.get("nullable").flag()) {
            schema.get("nullable").forbidden("nullable cannot be true at the root");
        }
        int beforeStructure = problems.count();
        boolean isSupported = !anyMatch(schema.value(), SchemaKeywords::hasUnsupported);
        if (isSupported) {
            StructuralSchema.check(schema);
        }
        if (isSupported && problems.count() == beforeStructure) {
            DefaultValues.check(schema);
        }
        boolean canCompile = isSupported && problems.count() == beforeStructure;
        SchemaKeywords.check(schema);
        if (canCompile) {
            RuleDefinitions.check(schema.value(), schema.place(), problems);
        } else if (problems.count() == start) {
            problems.invalid(schema.place(), "", "OpenAPIV3Schema 'schema' is not supported");
        }
    }

    private static void rootWithStatus(Field schema) {
        Field type = schema.get("type");
        if (!type.isEmpty() && !type.is("object")) {
            type.invalid(
                    "only \"object\" is allowed as the type at the root of the schema if the status subresource is enabled");
            return;
        }
        NOT_AT_ROOT_WITH_STATUS.stream()
                .filter(keyword -> SchemaKeywords.isSet(schema.value(), keyword))
                .findFirst()
                .ifPresent(
                        keyword -> schema.problems()
                                .invalid(
                                        schema.place(),
                                        keyword
                                                + " is not allowed at the root of the schema if the status subresource is enabled"));
    }

    public static boolean hasDefaults(JsonNode schema) {
        return anyMatch(schema, each -> Tree.has(each, "default"));
    }

    /** The formats of string fields that validation ignores. */
    public static Set<String> unknownFormats(JsonNode schema) {
        return all(schema)
                .filter(each -> Tree.text(each, "type").equals("string"))
                .map(each -> Tree.text(each, "format"))
                .filter(format -> !format.isEmpty() && !StringFormats.isKnown(format))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean anyMatch(JsonNode schema, Predicate<JsonNode> test) {
        return all(schema).anyMatch(test);
    }

    private static Stream<JsonNode> all(JsonNode schema) {
        List<JsonNode> all = new ArrayList<>(List.of(schema));
        for (int i = 0; i < all.size(); i++) {
            JsonNode each = all.get(i);
            Stream.of("properties", "allOf", "anyOf", "oneOf")
                    .forEach(keyword -> each.path(keyword).forEach(all::add));
            Stream.of("items", "additionalProperties", "not")
                    .map(each::path)
                    .filter(JsonNode::isObject)
                    .forEach(all::add);
        }
        return all.stream();
    }
}
