package io.kvorum.kinds.policy;

import io.kvorum.apimachinery.validation.ConditionRules;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.SelectorRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.pod.TemplateRules;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Validates PodDisruptionBudgets. Stateless. */
final class DisruptionBudgetRules implements KindRules {
    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        if (spec.get("minAvailable").isPresent() && spec.get("maxUnavailable").isPresent()) {
            spec.invalid("minAvailable and maxUnavailable cannot be both set");
        }
        TemplateRules.countOrShare(spec.get("minAvailable"));
        TemplateRules.countOrShare(spec.get("maxUnavailable"));
        SelectorRules.labels(spec.get("selector"));
        spec.get("unhealthyPodEvictionPolicy").oneOfIfPresent(List.of("AlwaysAllow", "IfHealthyBudget"));
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        Field status = Field.root(object, problems).get("status");
        ConditionRules.check(status.get("conditions"));
        for (String count : List.of("disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods")) {
            status.get(count).notNegative();
        }
    }
}
