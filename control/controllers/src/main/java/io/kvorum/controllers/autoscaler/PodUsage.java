package io.kvorum.controllers.autoscaler;

import java.util.List;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

/**
 * One pod's usage of a metric, and its target. Immutable.
 *
 * @param used empty if there is no sample yet
 * @param isSettled whether the sample is used: a starting pod's usage is not representative
 */
record PodUsage(OptionalDouble used, double wanted, boolean isSettled) {
    /**
     * Returns the replica count at which each pod would meet the target. Pods without a usable sample are assumed to oppose the change,
     * which reduces or prevents it.
     *
     * @param percent the target utilization, or 0 if the target is an absolute value
     * @throws MetricUnavailable if no pod has a usable sample
     */
    static int replicas(List<PodUsage> pods, int current, Tolerance tolerance, int percent) {
        List<PodUsage> known = pods.stream()
                .filter(pod -> pod.isSettled && pod.used.isPresent())
                .toList();
        if (known.isEmpty()) {
            throw new MetricUnavailable("did not receive metrics for targeted pods (pods might be unready)");
        }
        if (known.stream().allMatch(pod -> pod.wanted == 0)) {
            throw new MetricUnavailable("cannot calculate utilization because the pods' resource requests are zero");
        }
        double ratio = ratio(known, pod -> pod.used.orElse(0), percent);
        if (known.size() == pods.size()) {
            return tolerance.covers(ratio) ? current : ceil(ratio * known.size());
        }
        boolean grows = ratio > 1;
        List<PodUsage> counted = pods.stream()
                .filter(pod -> grows || pod.isSettled || pod.used.isEmpty())
                .toList();
        // Before a scale-down, a pod without metrics counts as using at least its whole request.
        double assumed = grows ? 0 : percent == 0 ? 1 : Math.max(1, 100.0 / percent);
        double cautious = ratio(
                counted,
                pod -> pod.isSettled && pod.used.isPresent() ? pod.used.getAsDouble() : assumed * pod.wanted,
                percent);
        int replicas = ceil(cautious * counted.size());
        boolean hasTurned = (cautious > 1) != grows || (replicas > current) != grows;
        return tolerance.covers(cautious) || hasTurned ? current : replicas;
    }

    /** Utilization is in whole percent, as the status shows it. */
    private static double ratio(List<PodUsage> pods, ToDoubleFunction<PodUsage> used, int percent) {
        double exact = pods.stream().mapToDouble(used).sum()
                / pods.stream().mapToDouble(PodUsage::wanted).sum();
        return percent == 0 ? exact : (double) floor(exact * percent) / percent;
    }

    static long floor(double value) {
        return (long) Math.floor(value + 1e-9);
    }

    /** Rounds up, ignoring accumulated floating-point error. */
    static int ceil(double replicas) {
        return (int) Math.min(Integer.MAX_VALUE, Math.ceil(replicas - 1e-9));
    }
}
