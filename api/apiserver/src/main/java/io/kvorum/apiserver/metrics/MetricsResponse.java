package io.kvorum.apiserver.metrics;

import io.kvorum.http.Exchange;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBucket;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Label;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.BufferedWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

/**
 * Streams metrics in the Prometheus text format. Writes histograms itself, because queries match bucket bounds as text: upstream writes
 * {@code le="1"}, and the Prometheus library {@code le="1.0"}. Used by one request.
 */
public final class MetricsResponse {
    private static final int BUFFER_BYTES = 8192;

    private final Writer out;
    private final Map<Double, String> bounds = new HashMap<>();

    private MetricsResponse(Writer out) {
        this.out = out;
    }

    /** Compresses the response if the client accepts gzip. */
    public static void send(Exchange exchange, MetricSnapshots metrics) throws IOException {
        exchange.responseHeaders().set("Content-Type", PrometheusTextFormatWriter.CONTENT_TYPE);
        if (exchange.method().equals("HEAD")) {
            exchange.respond(200).close();
            return;
        }
        boolean acceptsGzip =
                exchange.requestHeaders().all("Accept-Encoding").stream().anyMatch(value -> value.contains("gzip"));
        if (acceptsGzip) {
            exchange.responseHeaders().set("Content-Encoding", "gzip");
        }
        OutputStream body = exchange.respond(200);
        try (Writer text = new BufferedWriter(new OutputStreamWriter(
                acceptsGzip ? new GZIPOutputStream(body, BUFFER_BYTES) : body, StandardCharsets.UTF_8))) {
            new MetricsResponse(text).write(metrics);
        }
    }

    private void write(MetricSnapshots metrics) throws IOException {
        PrometheusTextFormatWriter library = PrometheusTextFormatWriter.create();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (MetricSnapshot family : metrics) {
            if (family.getDataPoints().isEmpty()) {
                continue;
            }
            if (family instanceof HistogramSnapshot histogram) {
                write(histogram);
            } else {
                text.reset();
                library.write(text, MetricSnapshots.of(family));
                out.write(text.toString(StandardCharsets.UTF_8));
            }
        }
    }

    private void write(HistogramSnapshot histogram) throws IOException {
        String name = histogram.getMetadata().getPrometheusName();
        String help = histogram.getMetadata().getHelp();
        if (help != null) {
            out.write("# HELP " + name + " " + escaped(help) + "\n");
        }
        out.write("# TYPE " + name + " histogram\n");
        for (HistogramDataPointSnapshot series : histogram.getDataPoints()) {
            write(name, series);
        }
    }

    private void write(String name, HistogramDataPointSnapshot series) throws IOException {
        String labels = text(series.getLabels());
        String bucketStart = name + "_bucket{" + labels + (labels.isEmpty() ? "" : ",") + "le=\"";
        long count = 0;
        for (ClassicHistogramBucket bucket : series.getClassicBuckets()) {
            count += bucket.getCount();
            out.write(bucketStart);
            out.write(bounds.computeIfAbsent(bucket.getUpperBound(), MetricsResponse::bound));
            out.write("\"} " + count + "\n");
        }
        String selector = labels.isEmpty() ? " " : "{" + labels + "} ";
        out.write(name + "_sum" + selector + series.getSum() + "\n");
        out.write(name + "_count" + selector + count + "\n");
    }

    private static String text(Labels labels) {
        StringBuilder text = new StringBuilder();
        for (Label label : labels) {
            text.append(text.isEmpty() ? "" : ",").append(label.getName()).append("=\"");
            text.append(escaped(label.getValue()).replace("\"", "\\\"")).append('"');
        }
        return text.toString();
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\n", "\\n");
    }

    /** Formats a bound as Go programs do: the shortest digits, with an exponent below 0.0001 and from 1,000,000. */
    static String bound(double value) {
        if (value == Double.POSITIVE_INFINITY) {
            return "+Inf";
        }
        BigDecimal digits = BigDecimal.valueOf(value).stripTrailingZeros();
        int exponent = digits.precision() - digits.scale() - 1;
        if (exponent >= -4 && exponent < 6) {
            return digits.toPlainString();
        }
        return digits.scaleByPowerOfTen(-exponent).toPlainString()
                + (exponent < 0 ? "e-" : "e+")
                + (Math.abs(exponent) < 10 ? "0" : "")
                + Math.abs(exponent);
    }
}
