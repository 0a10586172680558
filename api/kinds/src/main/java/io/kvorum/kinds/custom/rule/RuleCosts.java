package io.kvorum.kinds.custom.rule;

import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.cel.SchemaSizes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/** Estimates the cost of a schema's CEL rules for one object, and reports costs above upstream's limits. Not thread-safe. */
final class RuleCosts {
    private static final double MAX_OF_RULE = 10_000_000;
    private static final double MAX_OF_SCHEMA = 100_000_000;
    /** The maximum number of rules that are named as contributors when a schema exceeds its budget. */
    private static final int MAX_NAMED = 4;

    private static final double LEAST_NAMED = MAX_OF_SCHEMA / 100;

    private record Contribution(ValidationPath at, double cost) {}

    private final ValidationErrors problems;
    private final List<Contribution> expensive = new ArrayList<>();
    private double total;

    RuleCosts(ValidationErrors problems) {
        this.problems = problems;
    }

    ValidationErrors problems() {
        return problems;
    }

    /**
     * @param schema the schema of the value that the rule validates
     * @param copies the maximum number of such values in an object; infinite if only the request size limits it
     */
    void add(ValidationRule rule, JsonNode schema, double copies, ValidationPath at) {
        ValidationRule.Costs costs = rule.highestCosts(schema);
        double cost = costs.ofTest() * (Double.isInfinite(copies) ? SchemaSizes.maxInRequest(schema) : copies);
        if (cost > MAX_OF_RULE) {
            problems.forbidden(at.field("rule"), error("estimated rule cost", cost / MAX_OF_RULE));
        }
        if (costs.ofMessage() > MAX_OF_RULE) {
            problems.forbidden(
                    at.field("messageExpression"),
                    error("estimated messageExpression cost", costs.ofMessage() / MAX_OF_RULE));
        }
        total += cost + costs.ofMessage();
        if (costs.ofMessage() >= LEAST_NAMED) {
            expensive.add(new Contribution(at.field("messageExpression"), costs.ofMessage()));
        }
        if (cost >= LEAST_NAMED) {
            expensive.add(new Contribution(at.field("rule"), cost));
        }
    }

    /** Reports an error if the total cost of all rules exceeds the budget. */
    void reportTotal(ValidationPath schema) {
        if (total > MAX_OF_SCHEMA) {
            expensive.stream()
                    .sorted(Comparator.comparingDouble(Contribution::cost).reversed())
                    .limit(MAX_NAMED)
                    .forEach(
                            each -> problems.forbidden(
                                    each.at(),
                                    "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema"));
            problems.forbidden(
                    schema,
                    error(
                            "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema",
                            total / MAX_OF_SCHEMA));
        }
    }

    private static String error(String what, double factor) {
        String times =
                factor > 100 ? "more than 100x" : String.format(Locale.ROOT, factor < 1.5 ? "%fx" : "%.1fx", factor);
        return ("%s exceeds budget by factor of %s (try simplifying the rule, or adding maxItems, maxProperties, and maxLength"
                        + " where arrays, maps, and strings are declared)")
                .formatted(what, times);
    }
}
