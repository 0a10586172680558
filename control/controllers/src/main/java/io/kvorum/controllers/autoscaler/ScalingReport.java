package io.kvorum.controllers.autoscaler;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerConditionBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatusBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatus;
import io.kvorum.controllers.OptionalFields;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the status of an autoscaler during one reconciliation. Not thread-safe. */
final class ScalingReport {
    private final HorizontalPodAutoscalerStatusBuilder status;
    private final String now;

    ScalingReport(@Nullable HorizontalPodAutoscalerStatus before, Instant now) {
        this.status = before == null
                ? new HorizontalPodAutoscalerStatusBuilder()
                : new HorizontalPodAutoscalerStatusBuilder(before);
        this.now = OptionalFields.text(now);
    }

    void condition(String type, boolean holds, String reason, String message) {
        String value = holds ? "True" : "False";
        String since = status.buildConditions().stream()
                .filter(each -> type.equals(each.getType()) && value.equals(each.getStatus()))
                .map(each -> each.getLastTransitionTime())
                .findFirst()
                .orElse(now);
        var condition = new HorizontalPodAutoscalerConditionBuilder()
                .withType(type)
                .withStatus(value)
                .withReason(reason)
                .withMessage(message)
                .withLastTransitionTime(since)
                .build();
        int position = status.buildConditions().stream()
                .map(each -> each.getType())
                .toList()
                .indexOf(type);
        if (position < 0) {
            status.addToConditions(condition);
        } else {
            status.setToConditions(position, condition);
        }
    }

    void currentReplicas(int current) {
        status.withCurrentReplicas(OptionalFields.omitZero(current));
    }

    void desiredReplicas(int desired) {
        status.withDesiredReplicas(desired);
    }

    void metrics(List<MetricStatus> metrics) {
        status.withCurrentMetrics(metrics);
    }

    void scaled(Instant at) {
        status.withLastScaleTime(OptionalFields.text(at));
    }

    HorizontalPodAutoscalerStatus status(@Nullable Long generation) {
        return status.withObservedGeneration(generation).build();
    }
}
