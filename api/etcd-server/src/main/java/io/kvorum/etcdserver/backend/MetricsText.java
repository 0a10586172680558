package io.kvorum.etcdserver.backend;

import io.kvorum.raft.DurationHistogram;
import java.math.BigDecimal;
import java.util.List;

/**
 * Writes the Prometheus text format as etcd's users expect it. Not thread-safe.
 *
 * <p>The Prometheus Java client cannot produce this output: it prints {@code 1.0} and {@code 1.2345678E7} for integers, which breaks
 * scripts that match lines, appends {@code _total} to counters such as {@code etcd_server_health_success}, and omits families without
 * samples.
 */
public final class MetricsText {
    private final StringBuilder text = new StringBuilder(1 << 14);

    public void gauge(String name, String help, long value) {
        family(name, help, "gauge");
        line(name, "", value);
    }

    public void gauge(String name, String help, double value) {
        family(name, help, "gauge");
        line(name, "", Double.toString(value));
    }

    public void counter(String name, String help, long value) {
        family(name, help, "counter");
        line(name, "", value);
    }

    public void counter(String name, String help, double value) {
        family(name, help, "counter");
        line(name, "", Double.toString(value));
    }

    /** @param labels without braces; empty for none */
    public void histogram(String name, String labels, DurationHistogram durations) {
        histogram(name, labels, durations.buckets(), durations.totalSeconds());
    }

    /** @param buckets cumulative, in ascending order */
    public void histogram(String name, String labels, List<DurationHistogram.Bucket> buckets, double totalSeconds) {
        long all = 0;
        for (DurationHistogram.Bucket bucket : buckets) {
            String bound = Double.isInfinite(bucket.seconds()) ? "+Inf" : plain(bucket.seconds());
            line(name + "_bucket", (labels.isEmpty() ? "" : labels + ",") + "le=\"" + bound + "\"", bucket.count());
            all = bucket.count();
        }
        line(name + "_sum", labels, Double.toString(totalSeconds));
        line(name + "_count", labels, all);
    }

    private static String plain(double seconds) {
        return BigDecimal.valueOf(seconds).stripTrailingZeros().toPlainString();
    }

    public void family(String name, String help, String type) {
        text.append("# HELP ").append(name).append(' ').append(help).append('\n');
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    }

    /** @param labels without braces; empty for none */
    public void line(String name, String labels, long value) {
        line(name, labels, Long.toString(value));
    }

    private void line(String name, String labels, String value) {
        text.append(name);
        if (!labels.isEmpty()) {
            text.append('{').append(labels).append('}');
        }
        text.append(' ').append(value).append('\n');
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
