package io.kvorum.controlplane;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DistributionDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads a registry's values for assertions. */
final class Samples {
    private Samples() {}

    /** The keys are {@code name{label=value,...}}, without a counter's {@code _total}. A histogram's value is its count. */
    static Map<String, Double> of(PrometheusRegistry registry) {
        Map<String, Double> samples = new TreeMap<>();
        for (MetricSnapshot family : registry.scrape()) {
            for (DataPointSnapshot point : family.getDataPoints()) {
                String labels = point.getLabels().stream()
                        .map(label -> label.getName() + "=" + label.getValue())
                        .collect(Collectors.joining(",", "{", "}"));
                samples.put(family.getMetadata().getName() + labels, value(point));
            }
        }
        return samples;
    }

    private static double value(DataPointSnapshot point) {
        return switch (point) {
            case CounterDataPointSnapshot counter -> counter.getValue();
            case GaugeDataPointSnapshot gauge -> gauge.getValue();
            case DistributionDataPointSnapshot histogram -> (double) histogram.getCount();
            default -> throw new IllegalArgumentException("unexpected metric type: " + point.getClass());
        };
    }
}
