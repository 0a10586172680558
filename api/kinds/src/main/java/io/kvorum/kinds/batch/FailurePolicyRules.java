package io.kvorum.kinds.batch;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates the pod failure policy of a Job. Stateless. */
final class FailurePolicyRules {
    private static final int MAX_RULES = 20;
    private static final int MAX_CODES = 255;

    private FailurePolicyRules() {}

    static void check(Field spec) {
        Field rules = spec.get("podFailurePolicy", "rules");
        rules.maxItems(MAX_RULES);
        Set<String> containers = new HashSet<>();
        for (String list : List.of("containers", "initContainers")) {
            spec.get("template", "spec", list)
                    .items()
                    .forEach(container -> containers.add(container.get("name").text()));
        }
        rules.items().forEach(rule -> rule(rule, spec, containers));
    }

    private static void rule(Field rule, Field spec, Set<String> containers) {
        Field action = rule.get("action");
        action.requireOneOf(List.of("Count", "FailIndex", "FailJob", "Ignore"));
        if (action.is("FailIndex") && !spec.get("backoffLimitPerIndex").isPresent()) {
            action.invalid("requires the backoffLimitPerIndex to be set");
        }
        Field codes = rule.get("onExitCodes");
        Field conditions = rule.get("onPodConditions");
        codes.ifPresent(_ -> exitCodes(codes, containers));
        conditions.maxItems(MAX_RULES);
        for (Field condition : conditions.items()) {
            condition.get("type").check(Names::qualified);
            condition.get("status").requireOneOf(List.of("False", "True", "Unknown"));
        }
        if (codes.isPresent() && !conditions.isEmpty()) {
            rule.problems().invalid(rule.place(), "specifying both OnExitCodes and OnPodConditions is not supported");
        } else if (!codes.isPresent() && conditions.isEmpty()) {
            rule.problems().invalid(rule.place(), "specifying one of OnExitCodes and OnPodConditions is required");
        }
    }

    private static void exitCodes(Field codes, Set<String> containers) {
        codes.get("operator").requireOneOf(List.of("In", "NotIn"));
        Field container = codes.get("containerName");
        if (container.isPresent() && !containers.contains(container.text())) {
            container.invalid("must be one of the container or initContainer names in the pod template");
        }
        Field values = codes.get("values");
        if (values.isEmpty()) {
            values.problems().invalid(values.place(), Tree.array(), "at least one value is required");
        }
        values.maxItems(MAX_CODES);
        Set<Long> seen = new HashSet<>();
        long previous = Long.MIN_VALUE;
        boolean isOrdered = true;
        for (Field value : values.items()) {
            if (value.number() == 0 && codes.get("operator").is("In")) {
                value.invalid("must not be 0 for the In operator");
            }
            if (!seen.add(value.number())) {
                value.duplicate();
            }
            isOrdered &= previous <= value.number();
            previous = value.number();
        }
        if (!isOrdered) {
            values.invalid("must be ordered");
        }
    }
}
