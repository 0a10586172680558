package io.kvorum.kinds.apps;

import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.pod.PodWarnings;
import io.kvorum.kinds.pod.TemplateRules;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Validates DaemonSets. Stateless. */
final class DaemonSetRules extends WorkloadRules {
    DaemonSetRules() {
        super(
                List.of(
                        "currentNumberScheduled",
                        "numberMisscheduled",
                        "desiredNumberScheduled",
                        "numberReady",
                        "updatedNumberScheduled",
                        "numberAvailable",
                        "numberUnavailable",
                        "collisionCount"),
                List.of());
    }

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        TemplateRules.selector(spec);
        notEmpty(spec.get("selector"), "DaemonSet");
        TemplateRules.longRunning(spec.get("template"), "DaemonSet");
        spec.get("minReadySeconds").notNegative();
        spec.get("revisionHistoryLimit").notNegative();
        Field strategy = spec.get("updateStrategy");
        strategy.get("type").reportedAt(strategy).oneOf(List.of("RollingUpdate", "OnDelete"));
        if (strategy.get("type").is("RollingUpdate")) {
            rollingUpdate(strategy.get("rollingUpdate", "maxUnavailable"), strategy.get("rollingUpdate", "maxSurge"));
        }
    }

    private static void rollingUpdate(Field unavailable, Field surge) {
        TemplateRules.countOrShare(unavailable);
        TemplateRules.countOrShare(surge);
        if (!TemplateRules.isZero(unavailable) && !TemplateRules.isZero(surge)) {
            surge.invalid("may not be set when maxUnavailable is non-zero");
        } else if (TemplateRules.isZero(unavailable) && TemplateRules.isZero(surge)) {
            unavailable.required("cannot be 0 when maxSurge is 0");
        }
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        PodWarnings.template(object, before, warnings, "spec", "template");
    }
}
