package io.kvorum.model.metrics;

import java.math.BigDecimal;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Collects samples and writes them in the Prometheus text format, with the families sorted by name. Unlike the Prometheus Java client, it
 * prints integers without a fraction or exponent, changes no name, and keeps families without samples. Not thread-safe.
 */
public final class PrometheusText {
    private final SortedMap<String, StringBuilder> families = new TreeMap<>();

    /** Formats labels for {@link #line} and {@link #histogram}. */
    public static String labels(SortedMap<String, String> labels) {
        return labels.entrySet().stream()
                .map(label -> label.getKey() + "=\"" + escaped(label.getValue()) + "\"")
                .collect(Collectors.joining(","));
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    public void gauge(String name, String help, Number value) {
        family(name, help, "gauge");
        line(name, "", value);
    }

    public void counter(String name, String help, Number value) {
        family(name, help, "counter");
        line(name, "", value);
    }

    /** Declares a family before its first sample; later calls have no effect. A family that is not declared is untyped. */
    public void family(String name, String help, String type) {
        families.computeIfAbsent(
                name, _ -> new StringBuilder("# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n"));
    }

    /** @param labels without braces; empty for none */
    public void line(String name, String labels, Number value) {
        sample(name, "", labels, value);
    }

    /** @param labels without braces; empty for none */
    public void histogram(String name, String labels, Histogram.Snapshot histogram) {
        long count = 0;
        for (int i = 0; i < histogram.bounds().size(); i++) {
            double bound = histogram.bounds().get(i);
            String le = Double.isInfinite(bound)
                    ? "+Inf"
                    : BigDecimal.valueOf(bound).stripTrailingZeros().toPlainString();
            count += histogram.counts().get(i);
            sample(name, "_bucket", (labels.isEmpty() ? "" : labels + ",") + "le=\"" + le + "\"", count);
        }
        sample(name, "_sum", labels, histogram.sum());
        sample(name, "_count", labels, count);
    }

    private void sample(String family, String suffix, String labels, Number value) {
        double exact = value.doubleValue();
        boolean isInteger = exact == Math.rint(exact) && Math.abs(exact) < 1e15;
        families.computeIfAbsent(family, _ -> new StringBuilder("# TYPE " + family + " untyped\n"))
                .append(family + suffix + (labels.isEmpty() ? "" : "{" + labels + "}") + " ")
                .append(isInteger ? Long.toString(value.longValue()) : value.toString())
                .append('\n');
    }

    @Override
    public String toString() {
        return String.join("", families.values());
    }
}
