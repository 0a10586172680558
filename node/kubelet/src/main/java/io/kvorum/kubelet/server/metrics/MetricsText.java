package io.kvorum.kubelet.server.metrics;

import io.kvorum.kubelet.meter.Histograms;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Collects samples and writes them in the Prometheus text format, grouped by family. Not thread-safe.
 *
 * <p>The Prometheus Java client's writer prints integers as {@code 1.0} and {@code 3.0E9}, which breaks scripts that match lines.
 */
final class MetricsText {

    private final SortedMap<String, List<String>> families = new TreeMap<>();

    MetricsText add(String name, SortedMap<String, String> labels, double value) {
        sample(name, "", labels(labels), value);
        return this;
    }

    MetricsText add(String name, SortedMap<String, String> labels, long value) {
        return add(name, labels, (double) value);
    }

    MetricsText add(String name, Histograms histograms) {
        histograms.series().forEach(series -> add(name, series));
        return this;
    }

    void add(String name, Histograms.Series series) {
        String labels = labels(series.labels());
        for (Histograms.Bucket bucket : series.buckets()) {
            String bound = Double.isInfinite(bucket.seconds()) ? "+Inf" : number(bucket.seconds());
            sample(name, "_bucket", labels + (labels.isEmpty() ? "" : ",") + "le=\"" + bound + "\"", (double)
                    bucket.count());
        }
        sample(name, "_sum", labels, series.sumSeconds());
        sample(name, "_count", labels, (double) series.count());
    }

    private void sample(String family, String suffix, String labels, double value) {
        families.computeIfAbsent(family, _ -> new ArrayList<>())
                .add(family + suffix + (labels.isEmpty() ? "" : "{" + labels + "}") + " " + number(value));
    }

    private static String labels(SortedMap<String, String> labels) {
        return labels.entrySet().stream()
                .map(label -> label.getKey() + "=\"" + escaped(label.getValue()) + "\"")
                .collect(Collectors.joining(","));
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    private static String number(double value) {
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? Long.toString((long) value)
                : Double.toString(value);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        families.forEach((name, samples) -> {
            text.append(MetricCatalog.header(name));
            samples.forEach(sample -> text.append(sample).append('\n'));
        });
        return text.toString();
    }
}
