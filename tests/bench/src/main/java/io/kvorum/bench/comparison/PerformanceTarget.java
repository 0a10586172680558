package io.kvorum.bench.comparison;

import io.kvorum.bench.load.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** A performance target, and whether the run met it. */
record PerformanceTarget(String promise, String found, boolean isMet) {
    private static final int MANY = 64;
    private static final double MEGABYTE = 1 << 20;
    private static final Set<String> GETS = Set.of(Scenario.GETS, Scenario.LOCAL_GETS);

    static List<PerformanceTarget> all(Results results) {
        List<PerformanceTarget> bars = new ArrayList<>();
        for (Scenario cell : results.cells()) {
            Measurements ours = results.ours().figures(cell);
            Measurements theirs = results.theirs().figures(cell);
            double speed = ours.perSecond() / theirs.perSecond();
            double cost = ours.cpuSeconds() / theirs.cpuSeconds();
            boolean isPut = cell.kind().equals(Scenario.PUTS);
            if (isPut && cell.clients() == 1) {
                bars.add(atLeast(0.9, speed, "puts a second with 1 client"));
            }
            if (isPut && cell.clients() >= MANY) {
                bars.add(atLeast(
                        cell.clients() == MANY ? 2.5 : 1.5,
                        speed,
                        "puts a second with " + cell.clients() + " clients"));
                bars.add(atMost(1, cost, "CPU per put with " + cell.clients() + " clients"));
            }
            if (GETS.contains(cell.kind()) && cell.clients() >= MANY) {
                bars.add(atLeast(1.5, speed, cell.kind() + " with " + cell.clients() + " clients"));
            }
        }
        bars.addAll(ofWhole(results));
        return bars;
    }

    private static List<PerformanceTarget> ofWhole(Results results) {
        Results.Side ours = results.ours();
        Results.Side theirs = results.theirs();
        double failOver = ours.failOverMedian();
        double idle = ours.warm().followerPercent();
        double idleTheirs = theirs.warm().followerPercent();
        double resident = ours.fresh().memberBytes() / MEGABYTE;
        return List.of(
                new PerformanceTarget(
                        "fail-over below 2 s at the median", "%.0f ms".formatted(failOver), failOver < 2000),
                new PerformanceTarget(
                        "fail-over below etcd's at the median",
                        "%.0f ms to %.0f ms".formatted(failOver, theirs.failOverMedian()),
                        failOver < theirs.failOverMedian()),
                new PerformanceTarget(
                        "idle CPU of a warm follower no more than etcd's",
                        "%.2f %% to %.2f %% of a core".formatted(idle, idleTheirs),
                        idle <= idleTheirs),
                new PerformanceTarget(
                        "an idle fresh member below 120 MB", "%.0f MB".formatted(resident), resident < 120));
    }

    static PerformanceTarget atLeast(double bar, double found, String what) {
        return new PerformanceTarget(
                String.format(Locale.ROOT, "%s: at least %.1f of etcd's", what, bar),
                "%.2f".formatted(found),
                found >= bar);
    }

    static PerformanceTarget atMost(double bar, double found, String what) {
        return new PerformanceTarget(
                String.format(Locale.ROOT, "%s: at most %.1f of etcd's", what, bar),
                "%.2f".formatted(found),
                found <= bar);
    }
}
