package io.kvorum.kubelet.server.metrics;

import io.kvorum.kubelet.meter.Histograms;
import io.kvorum.model.metrics.PrometheusText;
import java.util.SortedMap;

/** Collects samples of the metrics that {@link MetricCatalog} describes. Not thread-safe. */
final class MetricsText {
    private final PrometheusText text = new PrometheusText();

    MetricsText add(String name, SortedMap<String, String> labels, Number value) {
        MetricCatalog.declare(name, text);
        text.line(name, PrometheusText.labels(labels), value);
        return this;
    }

    MetricsText add(String name, Histograms histograms) {
        histograms.series().forEach(series -> add(name, series));
        return this;
    }

    void add(String name, Histograms.Series series) {
        MetricCatalog.declare(name, text);
        text.histogram(name, PrometheusText.labels(series.labels()), series.histogram());
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
