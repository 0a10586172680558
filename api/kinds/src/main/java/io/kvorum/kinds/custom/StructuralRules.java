package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.custom.rule.ExpressionRules;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates custom resources of one version: the schema, the fields of the scale subresource, and CEL rules. Immutable. */
final class StructuralRules implements KindRules {
    private static final List<String> STANDARD_FINALIZERS = List.of("kubernetes", "orphan", "foregroundDeletion");

    private final JsonNode schema;
    private final JsonNode scale;
    private final ValueRules values;
    private final @Nullable ExpressionRules expressions;

    /** @param scale the paths of the scale subresource; missing without one */
    StructuralRules(JsonNode schema, JsonNode scale, RegexCache patterns) {
        this.schema = schema;
        this.scale = scale;
        this.values = ValueRules.ofResources(patterns);
        this.expressions = ExpressionRules.of(schema, true).orElse(null);
    }

    /** Does nothing. The errors that an update may keep depend on the old value, so the other methods of this class do the validation. */
    @Override
    public void check(ObjectNode object, ValidationErrors problems) {}

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        values.check(schema, Field.root(object, problems), null);
        scale(object, MissingNode.getInstance(), problems);
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        values.check(schema, Field.root(object, problems), before);
        scale(object, before, problems);
    }

    @Override
    public void checkPart(String subresource, ObjectNode object, ObjectNode before, ValidationErrors problems) {
        checkChange(object, before, problems);
    }

    @Override
    public void checkStatusChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        if (object.has("status")) {
            values.check(
                    Tree.at(schema, "properties", "status"),
                    Field.root(object, problems).get("status"),
                    before.get("status"));
        }
        scale(object, before, problems);
    }

    private void scale(ObjectNode object, JsonNode before, ValidationErrors problems) {
        scale.forEachEntry((keyword, jsonPath) -> {
            String[] path = jsonPath.asString("").replaceFirst("^\\.", "").split("\\.", -1);
            Field field = Field.of(Tree.at(object, path), new ValidationPath(jsonPath.asString("")), problems);
            if (!field.isPresent() || field.value().equals(Tree.at(before, path))) {
                return;
            }
            if (keyword.equals("labelSelectorPath")) {
                if (!field.value().isString()) {
                    field.invalid("should be a string");
                }
            } else if (!NumberRules.isInteger(field.value()) || field.number() < 0) {
                field.invalid("should be a non-negative integer");
            } else if (field.number() > Integer.MAX_VALUE) {
                field.invalid("should be less than or equal to " + Integer.MAX_VALUE);
            }
        });
    }

    @Override
    public void checkExpressions(ObjectNode object, @Nullable ObjectNode before, ValidationErrors problems) {
        if (expressions != null && problems.hasWrongFields()) {
            problems.invalid(
                    ValueRules.NO_FIELD,
                    NullNode.instance,
                    "some validation rules were not checked because the object was invalid; correct the existing errors to complete validation");
        } else if (expressions != null) {
            expressions.check(object, before, ValidationPath.ROOT, problems);
        }
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        Set<String> added = new TreeSet<>(Tree.texts(object, "metadata", "finalizers"));
        STANDARD_FINALIZERS.forEach(added::remove);
        if (before != null) {
            Tree.texts(before, "metadata", "finalizers").forEach(added::remove);
        }
        added.stream()
                .filter(name -> !name.contains("/"))
                .forEach(name -> warnings.add(
                        "metadata.finalizers: \"%s\": prefer a domain-qualified finalizer name to avoid accidental conflicts with other finalizer writers"
                                .formatted(name)));
    }
}
