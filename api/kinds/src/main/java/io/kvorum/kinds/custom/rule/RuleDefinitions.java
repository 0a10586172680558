package io.kvorum.kinds.custom.rule;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.cel.SchemaSizes;
import io.kvorum.kinds.custom.rule.ExpressionRules.SelfType;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates that the CEL rules of a new or changed schema are complete and compile. Stateless. */
public final class RuleDefinitions {
    private static final List<String> REASONS =
            List.of("FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired");

    private RuleDefinitions() {}

    /** Compiles the rules of a structural schema and limits their cost. The rules of a part that already has a problem are not compiled. */
    public static void check(JsonNode schema, ValidationPath at, ValidationErrors problems) {
        RuleCosts costs = new RuleCosts(problems);
        List<String> invalid =
                problems.causes().stream().map(cause -> cause.field()).toList();
        check(schema, true, Surroundings.NONE, at, new Pass(costs, invalid));
        costs.reportTotal(at);
    }

    /**
     * The context of a nested schema.
     *
     * @param list the path of the enclosing list whose elements cannot be correlated across an update; null for none
     * @param copies how often the value can occur in one object; infinite inside an unbounded list or map
     */
    private record Surroundings(@Nullable ValidationPath list, double copies) {
        static final Surroundings NONE = new Surroundings(null, 1);

        Surroundings within(JsonNode structure) {
            double parts = SchemaSizes.maxParts(structure);
            return new Surroundings(list, parts == 0 ? 0 : copies * parts);
        }

        Surroundings inList(JsonNode structure, ValidationPath at) {
            boolean hasKeys = Tree.text(structure, "x-kubernetes-list-type").equals("map");
            return new Surroundings(list == null && !hasKeys ? at : list, within(structure).copies);
        }
    }

    /** @param invalid the paths that had problems before any rule was compiled */
    private record Pass(RuleCosts costs, List<String> invalid) {}

    private static void check(JsonNode schema, boolean isResource, Surroundings around, ValidationPath at, Pass pass) {
        for (Map.Entry<String, JsonNode> property :
                Tree.at(schema, "properties").properties()) {
            check(property.getValue(), false, around, at.field("properties").key(property.getKey()), pass);
        }
        JsonNode others = Tree.at(schema, "additionalProperties");
        if (others.isObject()) {
            check(others, false, around.within(schema), at.field("additionalProperties"), pass);
        }
        if (Tree.has(schema, "items")) {
            check(Tree.at(schema, "items"), false, around.inList(schema, at), at.field("items"), pass);
        }
        List<ObjectNode> rules = Tree.objects(schema, ValidationRule.FIELD);
        if (!rules.isEmpty() && pass.invalid.stream().noneMatch(path -> path.startsWith(at.path() + "."))) {
            compile(rules, new SelfType(schema, isResource), around, at.field(ValidationRule.FIELD), pass.costs);
        }
    }

    private static void compile(
            List<ObjectNode> rules, SelfType self, Surroundings around, ValidationPath at, RuleCosts costs) {
        if (!self.isKnown()) {
            costs.problems()
                    .internal(
                            at,
                            "failed to construct type information for x-kubernetes-validations rules: the schema has no type");
            return;
        }
        for (int i = 0; i < rules.size(); i++) {
            ValidationRule rule = new ValidationRule(rules.get(i), self);
            rule.compile(around.list, at.index(i), costs.problems());
            costs.add(rule, self.schema(), around.copies, at.index(i));
        }
    }

    /** Validates the fields of the schema's own rules, without compiling them. */
    public static void checkForm(Field schema) {
        schema.get(ValidationRule.FIELD).items().forEach(rule -> form(rule, schema.value()));
    }

    private static void form(Field rule, JsonNode schema) {
        String text = rule.get("rule").text().strip();
        Field message = rule.get("message");
        if (text.isEmpty()) {
            rule.get("rule").required("rule is not specified");
        } else if (isOnlyWhitespace(message)) {
            message.invalid("must be non-empty if specified");
        } else if (hasLineBreak(message.text().strip())) {
            message.invalid("must not contain line breaks");
        } else if (hasLineBreak(text) && message.isEmpty()) {
            message.required("message must be specified if rule contains line breaks");
        }
        if (isOnlyWhitespace(rule.get("messageExpression"))) {
            rule.get("messageExpression").required("messageExpression must be non-empty if specified");
        }
        rule.get("reason").oneOfIfPresent(REASONS);
        Field path = rule.get("fieldPath");
        if (!path.isEmpty() && FieldPath.of(path.text(), schema).isEmpty()) {
            path.invalid("must be a valid path");
        }
    }

    private static boolean isOnlyWhitespace(Field field) {
        return !field.isEmpty() && field.text().isBlank();
    }

    private static boolean hasLineBreak(String text) {
        return text.contains("\n") || text.contains("\r");
    }
}
