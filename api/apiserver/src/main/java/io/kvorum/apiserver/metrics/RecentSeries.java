package io.kvorum.apiserver.metrics;

import io.prometheus.metrics.core.datapoints.DataPoint;
import io.prometheus.metrics.core.metrics.StatefulMetric;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** Limits a metric whose labels are names that users choose. When it is full, the least recently used series is dropped. Thread-safe. */
public final class RecentSeries<D extends DataPoint> {
    static final int MAX_SERIES = 1000;

    private final StatefulMetric<D, ?> metric;
    private final SequencedSet<List<String>> recent = new LinkedHashSet<>();

    public RecentSeries(StatefulMetric<D, ?> metric) {
        this.metric = metric;
    }

    public synchronized D labelValues(String... values) {
        recent.addLast(List.of(values));
        if (recent.size() > MAX_SERIES) {
            metric.remove(recent.removeFirst().toArray(String[]::new));
        }
        return metric.labelValues(values);
    }
}
