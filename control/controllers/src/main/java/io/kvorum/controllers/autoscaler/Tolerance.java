package io.kvorum.controllers.autoscaler;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HPAScalingRules;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehavior;
import org.jspecify.annotations.Nullable;

/** The fractions by which a metric may be below or above its target without causing a change. Immutable. */
record Tolerance(double down, double up) {
    static final Tolerance DEFAULT = new Tolerance(0.1, 0.1);

    static Tolerance of(@Nullable HorizontalPodAutoscalerBehavior behavior) {
        return behavior == null
                ? DEFAULT
                : new Tolerance(of(behavior.getScaleDown(), DEFAULT.down), of(behavior.getScaleUp(), DEFAULT.up));
    }

    private static double of(@Nullable HPAScalingRules rules, double absent) {
        return rules == null || rules.getTolerance() == null
                ? absent
                : rules.getTolerance().getNumericalAmount().doubleValue();
    }

    boolean covers(double ratio) {
        return ratio >= 1 - down && ratio <= 1 + up;
    }
}
