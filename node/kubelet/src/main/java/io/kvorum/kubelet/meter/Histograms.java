package io.kvorum.kubelet.meter;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A histogram of durations for each combination of label values. Thread-safe. */
public final class Histograms {
    /** Observations with further combinations of label values are dropped. */
    static final int MAX_SERIES = 200;

    private static final List<Double> DEFAULT_BOUNDS =
            List.of(0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0);

    private final double[] bounds;
    private final List<String> labelNames;
    private final Map<List<String>, Counts> counts = new LinkedHashMap<>();

    /** The number of observations up to an inclusive bound, which is infinite for the last bucket. */
    public record Bucket(double seconds, long count) {}

    /** A snapshot of one histogram. */
    public record Series(SortedMap<String, String> labels, List<Bucket> buckets, double sumSeconds) {
        public long count() {
            return buckets.getLast().count();
        }
    }

    private static final class Counts {
        private final long[] byBucket;
        private double sumSeconds;

        Counts(int buckets) {
            byBucket = new long[buckets];
        }
    }

    /** @param boundsSeconds ascending, without infinity. A histogram without labels has its series from the start. */
    Histograms(List<Double> boundsSeconds, String... labelNames) {
        this.bounds = Stream.concat(boundsSeconds.stream(), Stream.of(Double.POSITIVE_INFINITY))
                .mapToDouble(Double::doubleValue)
                .toArray();
        this.labelNames = List.of(labelNames);
        if (labelNames.length == 0) {
            declare();
        }
    }

    /** Uses Prometheus's default buckets, from 5 ms to 10 s. */
    static Histograms withDefaultBuckets(String... labelNames) {
        return new Histograms(DEFAULT_BOUNDS, labelNames);
    }

    static List<Double> exponential(double first, double factor, int count) {
        return Stream.iterate(first, bound -> bound * factor).limit(count).toList();
    }

    static List<Double> linear(double first, double width, int count) {
        return Stream.iterate(first, bound -> bound + width).limit(count).toList();
    }

    /** Creates a series without observations. */
    synchronized void declare(String... labelValues) {
        if (counts.size() < MAX_SERIES) {
            counts.computeIfAbsent(List.of(labelValues), _ -> new Counts(bounds.length));
        }
    }

    /** @param startNanos an earlier value of {@link System#nanoTime} */
    public void observeSince(long startNanos, String... labelValues) {
        observe(Duration.ofNanos(System.nanoTime() - startNanos), labelValues);
    }

    /** A negative duration, which clock skew between hosts can cause, counts as zero. */
    public synchronized void observe(Duration duration, String... labelValues) {
        declare(labelValues);
        Counts series = counts.get(List.of(labelValues));
        if (series == null) {
            return;
        }
        double seconds = duration.isNegative() ? 0 : duration.toNanos() / 1e9;
        int bucket = 0;
        while (seconds > bounds[bucket]) {
            bucket++;
        }
        series.byBucket[bucket]++;
        series.sumSeconds += seconds;
    }

    /** Returns the series in the order of their creation. */
    public synchronized List<Series> series() {
        return counts.entrySet().stream()
                .map(each -> new Series(labels(each.getKey()), buckets(each.getValue()), each.getValue().sumSeconds))
                .toList();
    }

    private SortedMap<String, String> labels(List<String> values) {
        SortedMap<String, String> labels = new TreeMap<>();
        for (int i = 0; i < values.size(); i++) {
            labels.put(labelNames.get(i), values.get(i));
        }
        return labels;
    }

    private List<Bucket> buckets(Counts series) {
        List<Bucket> buckets = new ArrayList<>();
        long count = 0;
        for (int i = 0; i < bounds.length; i++) {
            count += series.byBucket[i];
            buckets.add(new Bucket(bounds[i], count));
        }
        return buckets;
    }
}
