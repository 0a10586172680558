package io.kvorum.kubelet.meter;

import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A histogram of durations for each combination of label values. Thread-safe. */
public final class Histograms {
    /** Observations with further combinations of label values are dropped. */
    static final int MAX_SERIES = 200;

    private final Buckets buckets;
    private final List<String> labelNames;
    private final Map<List<String>, Histogram> byLabelValues = new LinkedHashMap<>();

    /** A snapshot of one histogram, in seconds. */
    public record Series(SortedMap<String, String> labels, Histogram.Snapshot histogram) {
        public long count() {
            return histogram.count();
        }
    }

    /** A histogram without labels has its series from the start. */
    Histograms(Buckets buckets, String... labelNames) {
        this.buckets = buckets;
        this.labelNames = List.of(labelNames);
        if (labelNames.length == 0) {
            declare();
        }
    }

    /** Creates a series without observations. */
    synchronized void declare(String... labelValues) {
        if (byLabelValues.size() < MAX_SERIES) {
            byLabelValues.computeIfAbsent(List.of(labelValues), _ -> new Histogram(buckets));
        }
    }

    /** @param startNanos an earlier value of {@link System#nanoTime} */
    public void observeSince(long startNanos, String... labelValues) {
        observe(Duration.ofNanos(System.nanoTime() - startNanos), labelValues);
    }

    /** A negative duration, which clock skew between hosts can cause, counts as zero. */
    public synchronized void observe(Duration duration, String... labelValues) {
        declare(labelValues);
        Histogram series = byLabelValues.get(List.of(labelValues));
        if (series != null) {
            series.observeNanos(duration.isNegative() ? 0 : duration.toNanos());
        }
    }

    /** Returns the series in the order of their creation. */
    public synchronized List<Series> series() {
        return byLabelValues.entrySet().stream()
                .map(each -> new Series(labels(each.getKey()), each.getValue().snapshot()))
                .toList();
    }

    private SortedMap<String, String> labels(List<String> values) {
        SortedMap<String, String> labels = new TreeMap<>();
        for (int i = 0; i < values.size(); i++) {
            labels.put(labelNames.get(i), values.get(i));
        }
        return labels;
    }
}
