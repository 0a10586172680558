package io.kvorum.bench.comparison;

import io.kvorum.bench.cluster.Cluster;
import io.kvorum.bench.cluster.MemberChannels;
import io.kvorum.bench.load.Scenario;
import io.kvorum.bench.load.Workloads;
import io.kvorum.bench.measure.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Loads a cluster from its first second, without a warm-up, as after a start or an upgrade, then measures it idle. Not thread-safe. */
public final class ColdStart {
    private static final String FIRST = "put, first 10 s";
    private static final String MINUTE = "put, after a minute";
    private static final List<Integer> CLIENTS = List.of(1, 64, 256);
    private static final Duration EACH = Duration.ofSeconds(10);
    private static final Duration REST = Duration.ofSeconds(10);
    private static final Duration LOAD_WARM_UP = Duration.ofSeconds(15);

    /** A load that follows the previous one without a pause. */
    public record Stage(Scenario cell, Duration length) {
        static Stage puts(String kind, int clients, Duration length) {
            return new Stage(
                    new Scenario(kind, clients, ClusterPair.LEADER, new Scenario.Load.Requests(Workloads::puts)),
                    length);
        }
    }

    private final MemberChannels wires;
    private final List<Stage> stages;

    public ColdStart(MemberChannels wires, List<Stage> stages) {
        this.wires = wires;
        this.stages = List.copyOf(stages);
    }

    /** @param isQuick true for only the first minute and the stage after it */
    public static List<Stage> stages(boolean isQuick) {
        List<Stage> stages = new ArrayList<>();
        stages.add(Stage.puts(FIRST, 64, EACH));
        stages.add(Stage.puts("put, from then to a minute", 64, Duration.ofSeconds(50)));
        CLIENTS.forEach(clients -> stages.add(Stage.puts(MINUTE, clients, EACH)));
        if (!isQuick) {
            stages.add(Stage.puts("put, from then to five minutes", 64, Duration.ofSeconds(210)));
            CLIENTS.forEach(clients -> stages.add(Stage.puts("put, after five minutes", clients, EACH)));
        }
        return stages;
    }

    /** Warms up the load generator with puts to a cluster that is not measured. */
    public static void warmUpLoad(Cluster cluster, MemberChannels wires) {
        Stage stage = Stage.puts("put", 64, LOAD_WARM_UP);
        var _ = ClusterPair.load(cluster, wires, stage.cell(), Duration.ZERO, stage.length());
    }

    /** Starts the cluster, records its results, and stops it. */
    public void measure(Results.Side side, Cluster cluster) {
        cluster.start();
        cluster.lead(ClusterPair.LEADER);
        for (Stage stage : stages) {
            ClusterPair.Measured measured =
                    ClusterPair.load(cluster, wires, stage.cell(), Duration.ZERO, stage.length());
            side.add(stage.cell(), measured);
            System.out.println(measured.line(stage.cell().title(), cluster));
        }
        Waits.pause(REST);
        side.warm(IdleUsage.of(List.of(cluster), REST).getFirst());
        System.out.println("%s idle: %s".formatted(cluster.rival().name(), side.warm()));
        cluster.stop();
    }

    static List<PerformanceTarget> bars(Results results) {
        List<PerformanceTarget> bars = new ArrayList<>();
        for (Scenario cell : results.cells()) {
            Measurements ours = results.ours().figures(cell);
            Measurements theirs = results.theirs().figures(cell);
            double speed = ours.perSecond() / theirs.perSecond();
            if (cell.kind().equals(FIRST)) {
                bars.add(PerformanceTarget.atLeast(0.6, speed, cell.title()));
            }
            if (cell.kind().equals(MINUTE)) {
                bars.add(PerformanceTarget.atLeast(cell.clients() == 1 ? 0.8 : 1.2, speed, cell.title()));
            }
            if (cell.kind().equals(MINUTE) && cell.clients() > 1) {
                bars.add(PerformanceTarget.atMost(
                        1, ours.cpuSeconds() / theirs.cpuSeconds(), "CPU of a " + cell.title()));
            }
        }
        double errors = results.cells().stream()
                .mapToDouble(cell -> results.ours().figures(cell).errors())
                .sum();
        bars.add(new PerformanceTarget("no put fails", String.format(Locale.ROOT, "%.0f", errors), errors == 0));
        double idle = results.ours().warm().followerPercent();
        bars.add(new PerformanceTarget(
                "ten seconds after the load a follower takes less than 3 % of a core",
                String.format(Locale.ROOT, "%.2f %%", idle), idle < 3));
        return bars;
    }
}
