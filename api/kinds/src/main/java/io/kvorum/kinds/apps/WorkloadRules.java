package io.kvorum.kinds.apps;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.pod.PodWarnings;
import io.kvorum.kinds.pod.TemplateRules;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates the fields that the workload kinds of the apps group share. Stateless. */
abstract class WorkloadRules implements KindRules {
    private final List<String> counts;
    private final List<String> subsets;

    /**
     * @param counts the status fields that must not be negative, besides the subsets
     * @param subsets the status fields that count some of {@code status.replicas}
     */
    WorkloadRules(List<String> counts, List<String> subsets) {
        this.counts = counts;
        this.subsets = subsets;
    }

    /** Validates a required selector, and the template unless the selector is malformed. */
    static void selectorAndTemplate(Field spec, Field template, String kind) {
        Field selector = spec.get("selector");
        if (!selector.isPresent()) {
            selector.required("");
        }
        notEmpty(selector, kind);
        if (TemplateRules.selector(spec)) {
            TemplateRules.longRunning(template, kind);
        } else {
            selector.invalid("invalid label selector");
        }
    }

    static void notEmpty(Field selector, String kind) {
        if (selector.isPresent()
                && selector.get("matchLabels").isEmpty()
                && selector.get("matchExpressions").isEmpty()) {
            selector.invalid("empty selector is invalid for " + kind.toLowerCase(Locale.ROOT));
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field.root(object, problems).get("spec", "selector").unchanged(Tree.at(before, "spec", "selector"));
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        Field status = Field.root(object, problems).get("status");
        status.get("observedGeneration").notNegative();
        counts.forEach(count -> status.get(count).notNegative());
        for (String subset : subsets) {
            status.get(subset).notNegative();
            atMost(status, subset, "replicas");
        }
        if (subsets.contains("availableReplicas")) {
            atMost(status, "availableReplicas", "readyReplicas");
        }
    }

    private static void atMost(Field status, String count, String limit) {
        long value = status.get(count).number();
        if (value > status.get(limit).number()) {
            status.problems().invalid(status.get(count).place(), value, "cannot be greater than status." + limit);
        }
    }

    @Override
    public void checkStatusChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field count = Field.root(object, problems).get("status", "collisionCount");
        JsonNode old = Tree.at(before, "status", "collisionCount");
        if (!old.isMissingNode() && (!count.isPresent() || count.number() < Tree.number(old))) {
            problems.invalid(count.place(), count.number(), "cannot be decremented");
        }
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        PodWarnings.workloadName(object, before, warnings);
        PodWarnings.template(object, before, warnings, "spec", "template");
    }
}
