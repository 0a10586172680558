package io.kvorum.bench.comparison;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The measurements of one scenario.
 *
 * @param cpuSeconds CPU time of all three members, per 10,000 operations
 * @param compilerSeconds the part of it spent on JIT compilation
 * @param loadCpuSeconds CPU time of the load generator, per 10,000 operations
 * @param writtenBytes bytes written by all three members, per operation
 * @param leaderBytes the leader's resident memory
 * @param followerBytes the resident memory of the larger follower
 */
record Measurements(
        double perSecond,
        double p50Millis,
        double p99Millis,
        double cpuSeconds,
        double compilerSeconds,
        double loadCpuSeconds,
        double writtenBytes,
        double leaderBytes,
        double followerBytes,
        double errors) {
    /** The median of each figure over the rounds. Errors are summed. */
    static Measurements median(List<Measurements> rounds) {
        return new Measurements(
                median(rounds, Measurements::perSecond),
                median(rounds, Measurements::p50Millis),
                median(rounds, Measurements::p99Millis),
                median(rounds, Measurements::cpuSeconds),
                median(rounds, Measurements::compilerSeconds),
                median(rounds, Measurements::loadCpuSeconds),
                median(rounds, Measurements::writtenBytes),
                median(rounds, Measurements::leaderBytes),
                median(rounds, Measurements::followerBytes),
                rounds.stream().mapToDouble(Measurements::errors).sum());
    }

    private static double median(List<Measurements> rounds, ToDoubleFunction<Measurements> figure) {
        return median(rounds.stream().mapToDouble(figure).toArray());
    }

    static double median(double... values) {
        if (values.length == 0) {
            return Double.NaN;
        }
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
