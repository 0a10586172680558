package io.kvorum.kubelet.server.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Collects samples and writes them in the Prometheus text format, grouped by family. Not thread-safe.
 *
 * <p>The Prometheus Java client's writer prints integers as {@code 1.0} and {@code 3.0E9}, which breaks scripts that match lines.
 */
final class MetricsText {
    private record Family(String type, List<String> samples) {}

    private final SortedMap<String, Family> families = new TreeMap<>();

    /** A name that ends in {@code _total} is a counter; all others are gauges. */
    MetricsText add(String name, SortedMap<String, String> labels, double value) {
        String type = name.endsWith("_total") ? "counter" : "gauge";
        String text = labels.isEmpty()
                ? ""
                : labels.entrySet().stream()
                        .map(label -> "%s=\"%s\"".formatted(label.getKey(), escaped(label.getValue())))
                        .collect(Collectors.joining(",", "{", "}"));
        families.computeIfAbsent(name, each -> new Family(type, new ArrayList<>()))
                .samples()
                .add(name + text + " " + number(value));
        return this;
    }

    MetricsText add(String name, SortedMap<String, String> labels, long value) {
        return add(name, labels, (double) value);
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
        for (Map.Entry<String, Family> each : families.entrySet()) {
            text.append("# TYPE ")
                    .append(each.getKey())
                    .append(' ')
                    .append(each.getValue().type())
                    .append('\n');
            each.getValue().samples().forEach(sample -> text.append(sample).append('\n'));
        }
        return text.toString();
    }
}
