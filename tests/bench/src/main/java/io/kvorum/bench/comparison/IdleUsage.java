package io.kvorum.bench.comparison;

import io.kvorum.bench.cluster.Cluster;
import io.kvorum.bench.measure.ProcessStats;
import io.kvorum.bench.measure.Waits;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The resource usage of an idle cluster.
 *
 * @param leaderPercent percent of one core
 * @param followerPercent percent of one core, the mean of both followers
 * @param memberBytes the resident memory of the largest member
 */
public record IdleUsage(double leaderPercent, double followerPercent, double memberBytes) {
    public static List<IdleUsage> of(List<Cluster> clusters, Duration length) {
        List<Integer> leaders = clusters.stream().map(Cluster::awaitLeader).toList();
        List<List<Double>> before = clusters.stream().map(IdleUsage::times).toList();
        long from = System.nanoTime();
        Waits.pause(length);
        double seconds = (System.nanoTime() - from) / 1e9;
        return IntStream.range(0, clusters.size())
                .mapToObj(i -> of(clusters.get(i), leaders.get(i), before.get(i), seconds))
                .toList();
    }

    private static List<Double> times(Cluster cluster) {
        return cluster.figures().stream().map(ProcessStats::cpuSeconds).toList();
    }

    private static IdleUsage of(Cluster cluster, int leader, List<Double> before, double seconds) {
        List<Double> after = times(cluster);
        double[] percent = IntStream.range(0, cluster.size())
                .mapToDouble(i -> 100 * (after.get(i) - before.get(i)) / seconds)
                .toArray();
        double followers = IntStream.range(0, cluster.size())
                .filter(i -> i != leader)
                .mapToDouble(i -> percent[i])
                .average()
                .orElse(Double.NaN);
        double bytes = cluster.figures().stream()
                .mapToDouble(ProcessStats::residentBytes)
                .max()
                .orElse(Double.NaN);
        return new IdleUsage(percent[leader], followers, bytes);
    }
}
