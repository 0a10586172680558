package io.kvorum.bench.comparison;

import io.kvorum.bench.cluster.Cluster;
import io.kvorum.bench.cluster.MemberChannels;
import io.kvorum.bench.load.ClosedLoop;
import io.kvorum.bench.load.Preload;
import io.kvorum.bench.load.Workload;
import io.kvorum.bench.load.Workloads;
import java.time.Duration;

/**
 * Loads three members so that the first one's JVM records an AOT cache as both leader and follower. The load is counted in operations,
 * so that a busy host produces the same cache. Not thread-safe.
 */
public final class AotTraining {
    /** Enough for C1 to compile the code path of a put. */
    private static final int PUTS = 6_000;

    private static final int SOME = 3_000;
    private static final Duration STRETCH = Duration.ofSeconds(5);
    /** On a very busy host, training stops early with a smaller cache instead of failing. */
    private static final Duration MOST = Duration.ofMinutes(4);
    /** When the JVM exits, it starts a second JVM that writes the cache. */
    private static final Duration WRITING = Duration.ofMinutes(3);

    private final Cluster cluster;
    private final MemberChannels wires;

    public AotTraining(Cluster cluster, MemberChannels wires) {
        this.cluster = cluster;
        this.wires = wires;
    }

    public void run() {
        cluster.start();
        cluster.lead(ClusterPair.LEADER);
        try (MemberChannels.Bundle bundle = wires.open(cluster.seat(ClusterPair.LEADER), 8)) {
            new Preload(bundle).run();
        }
        load("puts as the leader", Workloads::puts, PUTS);
        load("everything as the leader", Workloads::everything, SOME);
        cluster.lead(ClusterPair.LEADER + 1);
        load("everything as a follower", Workloads::everything, SOME);
        load("puts as a follower", Workloads::puts, SOME);
        cluster.end(ClusterPair.LEADER, WRITING);
    }

    private void load(String what, Workload workload, int operations) {
        long end = System.nanoTime() + MOST.toNanos();
        int done = 0;
        try (MemberChannels.Bundle bundle = wires.open(cluster.seat(ClusterPair.LEADER), 8)) {
            while (done < operations && System.nanoTime() < end) {
                done += ClosedLoop.run(workload, 64, bundle, Duration.ZERO, STRETCH, () -> "training")
                        .latencies()
                        .size();
            }
        }
        System.out.println("%s: %d".formatted(what, done));
    }
}
