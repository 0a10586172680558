package io.kvorum.kinds.custom;

import static io.kvorum.kinds.custom.SchemaKeywords.COMBINATIONS;
import static io.kvorum.kinds.custom.SchemaKeywords.EMBEDDED;
import static io.kvorum.kinds.custom.SchemaKeywords.INT_OR_STRING;
import static io.kvorum.kinds.custom.SchemaKeywords.LIST_KEYS;
import static io.kvorum.kinds.custom.SchemaKeywords.LIST_TYPE;
import static io.kvorum.kinds.custom.SchemaKeywords.MAP_TYPE;
import static io.kvorum.kinds.custom.SchemaKeywords.PRESERVE;

import com.google.re2j.PatternSyntaxException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.model.regex.BoundedRegex;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates that a schema is structural: each field has one type, which is known without looking at a value. Stateless. */
final class StructuralSchema {
    /** Keywords that describe the structure, and so cannot be inside allOf, anyOf, oneOf or not. */
    private static final List<String> OF_STRUCTURE = List.of(
            "type",
            "additionalProperties",
            "default",
            "title",
            "description",
            "nullable",
            PRESERVE,
            EMBEDDED,
            INT_OR_STRING,
            LIST_KEYS,
            LIST_TYPE,
            MAP_TYPE,
            "x-kubernetes-validations");

    private static final JsonNode INTEGER_OR_STRING = Tree.array()
            .add(Tree.object().put("type", "integer"))
            .add(Tree.object().put("type", "string"));

    private StructuralSchema() {}

    static void check(Field root) {
        structure(root, "at the root");
        Field type = root.get("type");
        if (!type.isEmpty() && !type.is("object")) {
            type.invalid("must be object at the root");
        }
        if (root.get("additionalProperties").isPresent()) {
            root.get("additionalProperties").forbidden("must not be used at the root");
        }
        resourceFields(root);
        rootMetadata(root.get("properties").key("metadata"));
        combined(root).forEach(each -> requireDeclared(each, root));
    }

    private static void structure(Field schema, String position) {
        if (schema.get(EMBEDDED).flag()) {
            embedded(schema);
        } else if (schema.get("type").isEmpty()
                && !schema.get(INT_OR_STRING).flag()
                && !schema.get(PRESERVE).flag()) {
            schema.get("type").required("must not be empty " + position);
        }
        for (String keyword : List.of(PRESERVE, EMBEDDED)) {
            if (schema.get(INT_OR_STRING).flag() && schema.get(keyword).flag()) {
                schema.get(keyword).invalid("must be false if x-kubernetes-int-or-string is true");
            }
        }
        if (schema.get("items").isPresent()) {
            structure(schema.get("items"), "for specified array items");
        } else if (schema.get("type").is("array")) {
            schema.get("items").required("must be specified");
        }
        schema.get("properties").entries().values().forEach(each -> structure(each, "for specified object fields"));
        if (schema.get("additionalProperties").value().isObject()) {
            structure(schema.get("additionalProperties"), "for specified object fields");
        }
        pattern(schema.get("pattern"));
        combinations(schema);
    }

    private static void embedded(Field schema) {
        SchemaKeywords.requireValue(schema.get("type"), "object", "if x-kubernetes-embedded-resource is true");
        if (schema.get("additionalProperties").isPresent()) {
            schema.get("additionalProperties").forbidden("must not be used if x-kubernetes-embedded-resource is set");
        }
        if (!schema.get(PRESERVE).flag() && schema.get("properties").isEmpty()) {
            schema.get("properties")
                    .required(
                            "must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields");
        }
        resourceFields(schema);
    }

    private static void resourceFields(Field schema) {
        for (String name : SchemaKeywords.OF_RESOURCE) {
            Field property = schema.get("properties").key(name);
            String type = name.equals("metadata") ? "object" : "string";
            if (property.isPresent() && !property.get("type").is(type)) {
                property.get("type").invalid("must be " + type);
            }
        }
    }

    private static void rootMetadata(Field metadata) {
        boolean hasOtherKeywords = metadata.value().propertyNames().stream()
                .anyMatch(keyword -> !List.of("type", "properties", "default", "example", "externalDocs")
                                .contains(keyword)
                        && SchemaKeywords.isSet(metadata.value(), keyword));
        if (hasOtherKeywords
                || !List.of("name", "generateName")
                        .containsAll(metadata.get("properties").value().propertyNames())) {
            metadata.forbidden(
                    "must not specify anything other than name and generateName, but metadata is implicitly specified");
        }
    }

    /**
     * Validates allOf, anyOf, oneOf and not. The only types allowed inside these keywords are those of an int-or-string: in anyOf, or in
     * the anyOf of the first allOf.
     */
    private static void combinations(Field schema) {
        for (String keyword : COMBINATIONS) {
            if (keyword.equals("anyOf") && schema.get(keyword).value().equals(INTEGER_OR_STRING)) {
                continue;
            }
            List<Field> parts = schema.get(keyword).items();
            for (int i = 0; i < parts.size(); i++) {
                Field part = parts.get(i);
                if (keyword.equals("allOf")
                        && i == 0
                        && part.get("anyOf").value().equals(INTEGER_OR_STRING)) {
                    part = Field.of(
                            ((ObjectNode) part.value()).deepCopy().without("anyOf"), part.place(), part.problems());
                }
                nested(part);
            }
        }
        schema.get("not").ifPresent(StructuralSchema::nested);
    }

    private static void nested(Field schema) {
        for (String keyword : OF_STRUCTURE) {
            if (SchemaKeywords.isSet(schema.value(), keyword)) {
                schema.get(keyword).forbidden("must be empty to be structural");
            }
        }
        schema.get("properties")
                .key("metadata")
                .ifPresent(metadata -> metadata.forbidden("must not be specified in a nested context"));
        pattern(schema.get("pattern"));
        schema.get("properties").entries().values().forEach(StructuralSchema::nested);
        schema.get("items").ifPresent(StructuralSchema::nested);
        combined(schema).forEach(StructuralSchema::nested);
    }

    private static List<Field> combined(Field schema) {
        List<Field> parts = new ArrayList<>();
        COMBINATIONS.forEach(keyword -> parts.addAll(schema.get(keyword).items()));
        schema.get("not").ifPresent(parts::add);
        return parts;
    }

    /** Requires that a field that allOf, anyOf, oneOf or not constrains at the root is also declared outside that keyword. */
    private static void requireDeclared(Field nested, Field structure) {
        if (!structure.isPresent()) {
            structure.required("because it is defined in " + nested.place().path());
            return;
        }
        combined(nested).forEach(each -> requireDeclared(each, structure));
        nested.get("items").ifPresent(items -> requireDeclared(items, structure.get("items")));
        nested.get("properties").entries().forEach((name, property) -> {
            Field others = structure.get("additionalProperties");
            requireDeclared(
                    property,
                    others.value().isObject()
                            ? others
                            : structure.get("properties").key(name));
        });
    }

    private static void pattern(Field pattern) {
        try {
            if (!pattern.isEmpty()) {
                BoundedRegex.compile(pattern.text());
            }
        } catch (PatternSyntaxException e) {
            pattern.invalid("must be a valid regular expression, but isn't: " + e.getMessage());
        }
    }
}
