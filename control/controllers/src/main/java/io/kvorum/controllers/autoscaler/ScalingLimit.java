package io.kvorum.controllers.autoscaler;

/** The reasons and messages of the condition ScalingLimited. */
enum ScalingLimit {
    NONE("DesiredWithinRange", "the desired count is within the acceptable range"),
    MAXIMUM("TooManyReplicas", "the desired replica count is more than the maximum replica count"),
    MINIMUM("TooFewReplicas", "the desired replica count is less than the minimum replica count"),
    UP_RATE("ScaleUpLimit", "the desired replica count is increasing faster than the maximum scale rate"),
    DOWN_RATE("ScaleDownLimit", "the desired replica count is decreasing faster than the maximum scale rate");

    final String reason;
    final String message;

    ScalingLimit(String reason, String message) {
        this.reason = reason;
        this.message = message;
    }

    /** The limit that turned the stabilized recommendation into the final number. */
    static ScalingLimit of(int stabilized, int replicas, int minReplicas, int maxReplicas) {
        if (replicas < stabilized) {
            return replicas == maxReplicas ? MAXIMUM : UP_RATE;
        }
        if (replicas > stabilized) {
            return replicas == minReplicas ? MINIMUM : DOWN_RATE;
        }
        return NONE;
    }
}
