package io.kvorum.apiserver.metrics;

import io.kvorum.model.metrics.Histogram;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Registers metrics whose series are read at each scrape. The caller holds the values, so recording one needs no lookup by label values,
 * and a series ends when the caller drops it. Thread-safe.
 */
public final class MetricFamilies {
    private final PrometheusRegistry registry;

    public MetricFamilies(PrometheusRegistry registry) {
        this.registry = registry;
    }

    /** Receives the series of a histogram during a scrape. */
    @FunctionalInterface
    public interface Histograms {
        /** Omits a series without observations. */
        void call(Histogram series, String... labelValues);
    }

    public void gauge(String name, String help, List<String> labels, Consumer<GaugeWithCallback.Callback> series) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(labels.toArray(String[]::new))
                .callback(series)
                .register(registry);
    }

    /** @param name ends with {@code _total}; use a gauge for other names, because the library would append that suffix */
    public void counter(String name, String help, List<String> labels, Consumer<CounterWithCallback.Callback> series) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(labels.toArray(String[]::new))
                .callback(series)
                .register(registry);
    }

    public void histogram(String name, String help, List<String> labels, Consumer<Histograms> series) {
        registry.register(new HistogramFamily(name, help, labels, series));
    }

    private record HistogramFamily(String name, String help, List<String> labels, Consumer<Histograms> series)
            implements Collector {
        @Override
        public MetricSnapshot collect() {
            List<HistogramDataPointSnapshot> points = new ArrayList<>();
            series.accept((each, values) -> {
                if (each.count() > 0) {
                    Histogram.Snapshot state = each.snapshot();
                    var buckets = ClassicHistogramBuckets.of(state.bounds(), state.counts());
                    points.add(new HistogramDataPointSnapshot(
                            buckets, state.sum(), Labels.of(labels, List.of(values)), Exemplars.EMPTY, 0));
                }
            });
            return new HistogramSnapshot(new MetricMetadata(name, help), points);
        }

        /** Lets a filtered scrape skip this family. */
        @Override
        @SuppressWarnings("deprecation")
        public String getPrometheusName() {
            return name;
        }
    }
}
