package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.custom.rule.ExpressionRules;
import tools.jackson.databind.JsonNode;

/** Validates that the defaults in a structural schema are valid values of their fields. One instance per schema, not thread-safe. */
final class DefaultValues {
    private final RegexCache patterns = new RegexCache();

    private DefaultValues() {}

    static void check(Field root) {
        new DefaultValues().check(root, true, false);
    }

    private void check(Field schema, boolean isRoot, boolean isInMetadata) {
        boolean isResource = isRoot || schema.get(SchemaKeywords.EMBEDDED).flag();
        schema.get("default").ifPresent(value -> value(schema.value(), value, isResource, isInMetadata));
        schema.get("items").ifPresent(items -> check(items, false, isInMetadata));
        schema.get("properties")
                .entries()
                .forEach((name, property) -> check(
                        property, false, isInMetadata || (isResource && SchemaKeywords.OF_RESOURCE.contains(name))));
    }

    private void value(JsonNode schema, Field value, boolean isResource, boolean isInMetadata) {
        if (!isInMetadata && SchemaPruning.prune(schema, value.value().deepCopy(), isResource)) {
            value.invalid("must not have unknown fields");
        }
        ValidationErrors found = new ValidationErrors();
        Field checked = Field.of(value.value(), value.place(), found);
        if (isResource) {
            EmbeddedResources.check(checked);
        }
        if (found.count() == 0) {
            ValueRules.ofDefault(patterns, value.place()).check(schema, checked, null);
        }
        ExpressionRules.of(schema, isResource).ifPresent(rules -> {
            if (found.count() == 0) {
                rules.check(value.value(), null, value.place(), found);
            }
            if (found.count() == 0) {
                rules.check(value.value(), value.value(), value.place(), found);
            }
        });

        value.problems().addAll(found);
    }
}
