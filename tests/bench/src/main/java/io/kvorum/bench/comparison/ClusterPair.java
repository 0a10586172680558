package io.kvorum.bench.comparison;

import io.kvorum.bench.cluster.Cluster;
import io.kvorum.bench.cluster.MemberChannels;
import io.kvorum.bench.load.ClosedLoop;
import io.kvorum.bench.load.Preload;
import io.kvorum.bench.load.Scenario;
import io.kvorum.bench.measure.Latencies;
import io.kvorum.bench.measure.ProcessStats;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Two clusters, of which one runs while the other is paused with SIGSTOP. Not thread-safe. */
public final class ClusterPair {
    static final int LEADER = 0;

    private final List<Cluster> clusters;
    private final MemberChannels wires;
    private final Settings settings;

    public ClusterPair(List<Cluster> clusters, MemberChannels wires, Settings settings) {
        this.clusters = List.copyOf(clusters);
        this.wires = wires;
        this.settings = settings;
    }

    public void resumeAll() {
        clusters.forEach(Cluster::resume);
    }

    public void pauseAll() {
        clusters.forEach(Cluster::pause);
    }

    /** Prepares both clusters alike: preloads the keys, then warms up until the throughput is steady. */
    public void prepare(Cluster cluster) {
        cluster.resume();
        try (MemberChannels.Bundle bundle = wires.open(cluster.seat(LEADER), 8)) {
            new Preload(bundle).run();
        }
        new WarmUp(cluster, wires, settings).untilSteady();
        cluster.pause();
    }

    public void compact(Cluster cluster) {
        cluster.resume();
        cluster.compact();
        cluster.pause();
    }

    public Measured measure(Cluster cluster, Scenario cell) {
        return cell.isCold()
                ? measure(cluster, cell, Duration.ZERO, settings.cold())
                : measure(cluster, cell, settings.lead(), settings.length());
    }

    private Measured measure(Cluster cluster, Scenario cell, Duration lead, Duration length) {
        cluster.resume();
        cluster.lead(LEADER);
        try {
            return load(cluster, wires, cell, lead, length);
        } finally {
            cluster.pause();
        }
    }

    /** Measures one scenario on a running cluster with a known leader. */
    static Measured load(Cluster cluster, MemberChannels wires, Scenario cell, Duration lead, Duration length) {
        try (MemberChannels.Bundle bundle = wires.open(cluster.seat(cell.member()), cell.connections())) {
            ClosedLoop.Outcome<Meter> outcome = cell.run(bundle, lead, length, () -> Meter.of(cluster));
            return new Measured(figures(cluster, outcome), outcome.firstError());
        }
    }

    /** @param firstError empty if there was none */
    public record Measured(Measurements figures, String firstError) {
        public String line(String title, Cluster cluster) {
            return "%-36s %-7s %8.0f/s  p50 %7.2f  p99 %7.1f ms  cpu %6.2f (compilers %5.2f)  load %5.2f  %5.0f B  errors %.0f %s"
                    .formatted(
                            title,
                            cluster.rival().name(),
                            figures.perSecond(),
                            figures.p50Millis(),
                            figures.p99Millis(),
                            figures.cpuSeconds(),
                            figures.compilerSeconds(),
                            figures.loadCpuSeconds(),
                            figures.writtenBytes(),
                            figures.errors(),
                            firstError);
        }
    }

    private record Meter(double membersCpu, double compilersCpu, double loadCpu, long written) {
        static Meter of(Cluster cluster) {
            return new Meter(
                    cluster.cpuSeconds(),
                    cluster.compilerSeconds(),
                    ProcessStats.own().cpuSeconds(),
                    cluster.writtenBytes());
        }
    }

    private static Measurements figures(Cluster cluster, ClosedLoop.Outcome<Meter> outcome) {
        Latencies latencies = outcome.latencies();
        double count = latencies.size();
        Meter before = outcome.before();
        Meter after = outcome.after();
        List<ProcessStats> members = cluster.figures();
        return new Measurements(
                count / outcome.seconds(),
                latencies.millisAt(0.50),
                latencies.millisAt(0.99),
                (after.membersCpu() - before.membersCpu()) / count * 10_000,
                (after.compilersCpu() - before.compilersCpu()) / count * 10_000,
                (after.loadCpu() - before.loadCpu()) / count * 10_000,
                (after.written() - before.written()) / count,
                members.get(LEADER).residentBytes(),
                IntStream.range(1, members.size())
                        .mapToDouble(i -> members.get(i).residentBytes())
                        .max()
                        .orElse(Double.NaN),
                outcome.errors());
    }
}
