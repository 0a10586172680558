package io.kvorum.kinds.apps;

import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.pod.TemplateRules;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Validates Deployments. Stateless. */
final class DeploymentRules extends WorkloadRules {
    DeploymentRules() {
        super(
                List.of("replicas", "unavailableReplicas", "terminatingReplicas", "collisionCount"),
                List.of("updatedReplicas", "readyReplicas", "availableReplicas"));
    }

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        selectorAndTemplate(spec, spec.get("template"), "Deployment");
        strategy(spec.get("strategy"));
        for (String field : List.of("replicas", "minReadySeconds", "revisionHistoryLimit", "progressDeadlineSeconds")) {
            spec.get(field).notNegative();
        }
        Field deadline = spec.get("progressDeadlineSeconds");
        if (deadline.isPresent()
                && deadline.number() <= spec.get("minReadySeconds").number()) {
            deadline.invalid("must be greater than minReadySeconds");
        }
    }

    private static void strategy(Field strategy) {
        Field rolling = strategy.get("rollingUpdate");
        strategy.get("type").reportedAt(strategy).oneOf(List.of("Recreate", "RollingUpdate"));
        if (strategy.get("type").is("Recreate") && rolling.isPresent()) {
            rolling.forbidden("may not be specified when strategy `type` is 'Recreate'");
        } else if (strategy.get("type").is("RollingUpdate")) {
            Field unavailable = rolling.get("maxUnavailable");
            TemplateRules.countOrShare(unavailable);
            TemplateRules.countOrPercent(rolling.get("maxSurge"));
            if (TemplateRules.isZero(unavailable) && TemplateRules.isZero(rolling.get("maxSurge"))) {
                unavailable.invalid("may not be 0 when `maxSurge` is 0");
            }
        }
    }
}
