package io.kvorum.apimachinery.validation;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates selectors that have {@code matchLabels} and {@code matchExpressions}. */
public final class SelectorRules {
    private SelectorRules() {}

    /** @param selector the label selector; may be a missing node */
    public static void labels(JsonNode selector, ValidationPath at, ValidationErrors problems) {
        MetadataRules.labels(at.field("matchLabels"), Tree.textMap(selector, "matchLabels"), problems);
        List<ObjectNode> expressions = Tree.objects(selector, "matchExpressions");
        for (int i = 0; i < expressions.size(); i++) {
            expression(expressions.get(i), at.field("matchExpressions").index(i), problems);
        }
    }

    private static void expression(ObjectNode expression, ValidationPath at, ValidationErrors problems) {
        List<String> values = Tree.texts(expression, "values");
        String operator = Tree.text(expression, "operator");
        values(operator, values, at, problems);
        if (!List.of("In", "NotIn", "Exists", "DoesNotExist").contains(operator)) {
            problems.invalid(at.field("operator"), operator, "not a valid selector operator");
        }
        String key = Tree.text(expression, "key");
        problems.invalid(at.field("key"), key, Names.qualified(key));
        for (int i = 0; i < values.size(); i++) {
            problems.invalid(at.field("values").index(i), values.get(i), Names.labelValue(values.get(i)));
        }
    }

    private static void values(String operator, List<String> values, ValidationPath at, ValidationErrors problems) {
        switch (operator) {
            case "In", "NotIn" -> {
                if (values.isEmpty()) {
                    problems.required(at.field("values"), "must be specified when `operator` is 'In' or 'NotIn'");
                }
            }
            case "Exists", "DoesNotExist" -> {
                if (!values.isEmpty()) {
                    problems.forbidden(
                            at.field("values"), "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
                }
            }
            default -> {}
        }
    }

    public static void labels(Field selector) {
        if (selector.isPresent()) {
            labels(selector.value(), selector.place(), selector.problems());
        }
    }

    /** Validates a {@code NodeSelector}, which needs at least one term. */
    public static void nodeSelector(Field selector) {
        Field terms = selector.get("nodeSelectorTerms");
        if (terms.isEmpty()) {
            terms.required("must have at least one node selector term");
        }
        terms.items().forEach(term -> nodes(term, true));
    }

    /** Validates a preferred {@code NodeSelectorTerm}, whose values need not be label values. */
    public static void preferredNodes(JsonNode term, ValidationPath at, ValidationErrors problems) {
        nodes(Field.of(term, at, problems), false);
    }

    private static void nodes(Field term, boolean needsLabelValues) {
        for (Field expression : term.get("matchExpressions").items()) {
            Field operator = expression.get("operator");
            Field values = expression.get("values");
            switch (operator.text()) {
                case "In", "NotIn", "Exists", "DoesNotExist" ->
                    values(operator.text(), values.texts(), expression.place(), term.problems());
                case "Gt", "Lt" -> {
                    if (values.size() != 1) {
                        values.required("must be specified single value when `operator` is 'Lt' or 'Gt'");
                    }
                }
                default -> operator.invalid("not a valid selector operator");
            }
            expression.get("key").check(Names::qualified);
            if (needsLabelValues) {
                values.items().forEach(value -> value.check(Names::labelValue));
            }
        }
        term.get("matchFields").items().forEach(SelectorRules::nodeField);
    }

    private static void nodeField(Field requirement) {
        Field operator = requirement.get("operator");
        Field values = requirement.get("values");
        if (!operator.is("In") && !operator.is("NotIn")) {
            operator.invalid("not a valid selector operator");
        } else if (values.size() != 1) {
            values.required("must be only one value when `operator` is 'In' or 'NotIn' for node field selector");
        }
        if (requirement.get("key").is("metadata.name")) {
            values.items().forEach(value -> value.check(Names::dns1123Subdomain));
        } else {
            requirement.get("key").invalid("not a valid field selector key");
        }
    }
}
