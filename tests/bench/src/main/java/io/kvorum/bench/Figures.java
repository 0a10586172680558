package io.kvorum.bench;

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
record Figures(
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
    static Figures median(List<Figures> rounds) {
        return new Figures(
                median(rounds, Figures::perSecond),
                median(rounds, Figures::p50Millis),
                median(rounds, Figures::p99Millis),
                median(rounds, Figures::cpuSeconds),
                median(rounds, Figures::compilerSeconds),
                median(rounds, Figures::loadCpuSeconds),
                median(rounds, Figures::writtenBytes),
                median(rounds, Figures::leaderBytes),
                median(rounds, Figures::followerBytes),
                rounds.stream().mapToDouble(Figures::errors).sum());
    }

    private static double median(List<Figures> rounds, ToDoubleFunction<Figures> figure) {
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
