package io.kvorum.bench.comparison;

import io.kvorum.bench.cluster.Cluster;
import io.kvorum.bench.cluster.MemberChannels;
import io.kvorum.bench.load.ClosedLoop;
import io.kvorum.bench.load.Workload;
import io.kvorum.bench.load.Workloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Loads a cluster until its throughput is steady and JIT compilation has stopped. The same for every system under test. Not thread-safe.
 */
final class WarmUp {
    /** A pass that is faster than the previous one by less than this factor is steady. */
    private static final double STEADY = 1.1;

    /** The number of consecutive passes without a gain; a single pass may have been disturbed. */
    private static final int STEADY_PASSES = 2;

    /** A share of the members' CPU time in a pass. While JIT compilation uses more, the next pass will be faster. */
    private static final double COMPILING = 0.05;

    private final Cluster cluster;
    private final MemberChannels wires;
    private final Settings settings;

    WarmUp(Cluster cluster, MemberChannels wires, Settings settings) {
        this.cluster = cluster;
        this.wires = wires;
        this.settings = settings;
    }

    /** One load of a pass. All have the same duration. */
    private record Stretch(Workload workload, int clients, int member) {}

    private static List<Stretch> stretches() {
        return List.of(
                new Stretch(Workloads::puts, 64, ClusterPair.LEADER),
                new Stretch(Workloads::puts, 64, ClusterPair.LEADER + 1),
                new Stretch(Workloads::puts, 256, ClusterPair.LEADER),
                new Stretch(Workloads::puts, 1, ClusterPair.LEADER),
                new Stretch(Workloads::everything, 64, ClusterPair.LEADER));
    }

    /** The keys for the read workloads must already exist. */
    void untilSteady() {
        turns();
        List<List<Double>> passes = new ArrayList<>();
        boolean isCompiled = false;
        while (passes.size() < settings.maxPasses() && !(isCompiled && isSteady(passes))) {
            double compilers = cluster.compilerSeconds();
            double all = cluster.cpuSeconds();
            passes.add(pass(passes.size() + 1));
            isCompiled = cluster.compilerSeconds() - compilers < COMPILING * (cluster.cpuSeconds() - all);
        }
    }

    private void turns() {
        for (int leader = cluster.size() - 1; leader >= ClusterPair.LEADER; leader--) {
            cluster.lead(leader);
            double _ = rate(new Stretch(Workloads::everything, 64, leader), settings.turn());
        }
    }

    private List<Double> pass(int number) {
        List<Double> rates = stretches().stream()
                .map(stretch -> rate(stretch, settings.stretch()))
                .toList();
        report(number, rates);
        return rates;
    }

    private double rate(Stretch stretch, Duration length) {
        try (MemberChannels.Bundle bundle =
                wires.open(cluster.seat(stretch.member()), Math.min(stretch.clients(), 8))) {
            ClosedLoop.Outcome<String> outcome = ClosedLoop.run(
                    stretch.workload(), stretch.clients(), bundle, Duration.ZERO, length, () -> "warm-up");
            return outcome.latencies().size() / outcome.seconds();
        }
    }

    private void report(int number, List<Double> pass) {
        List<String> rates = pass.stream()
                .map(rate -> String.format(Locale.ROOT, "%.0f", rate))
                .toList();
        System.out.println(
                "warm-up %-7s pass %d  %s /s".formatted(cluster.rival().name(), number, rates));
    }

    /** @param passes the rates of each pass, in the same order */
    static boolean isSteady(List<List<Double>> passes) {
        if (passes.size() <= STEADY_PASSES) {
            return false;
        }
        return IntStream.range(passes.size() - STEADY_PASSES, passes.size())
                .allMatch(i -> gain(passes.get(i - 1), passes.get(i)) < STEADY);
    }

    /** The geometric mean of the loads' gains, so that each has the same weight. */
    private static double gain(List<Double> before, List<Double> after) {
        double logarithms = IntStream.range(0, before.size())
                .mapToDouble(i -> Math.log(Math.max(1, after.get(i)) / Math.max(1, before.get(i))))
                .sum();
        return Math.exp(logarithms / before.size());
    }
}
