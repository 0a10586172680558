package io.kvorum.apiserver.requestmetrics;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.metrics.MetricFamilies;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.model.metrics.Histogram;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Exports the series of requests under upstream's metric names. Thread-safe. */
final class RequestMetricFamilies {
    private final Supplier<List<RequestSeries>> all;
    private final ServedKinds kinds;

    RequestMetricFamilies(Supplier<List<RequestSeries>> all, ServedKinds kinds) {
        this.all = all;
        this.kinds = kinds;
    }

    void register(MetricFamilies families) {
        families.counter(
                "apiserver_request_total",
                "Completed requests, by verb, resource and code.",
                names("dry_run", "code"),
                this::completed);
        families.counter(
                "apiserver_request_terminations_total",
                "Requests that timed out, that flow control rejected, or whose aggregated API server was unavailable.",
                names("code"),
                this::terminated);
        families.histogram(
                "apiserver_request_duration_seconds",
                "Duration of authorized requests.",
                names("dry_run"),
                out -> all.get()
                        .forEach(series -> out.call(
                                series.duration(),
                                values(series, series.labels().dryRun()))));
        families.histogram(
                "apiserver_request_sli_duration_seconds",
                "Duration of authorized requests, minus the time in queues and admission webhooks. Excludes dry runs and long-running requests.",
                names(),
                out -> withoutDryRuns(out, RequestSeries::sliDuration));
        families.histogram(
                "apiserver_response_sizes",
                "Size of the responses to read requests, in bytes.",
                names(),
                out -> withoutDryRuns(out, RequestSeries::responseBytes));
        families.gauge(
                "apiserver_longrunning_requests",
                "Active long-running requests, such as watch, logs and exec.",
                names(),
                this::longRunning);
        families.gauge(
                "apiserver_requested_deprecated_apis",
                "1 for each deprecated API that has been requested since the server started.",
                List.of("group", "version", "resource", "subresource", "removed_release"),
                this::deprecated);
    }

    private void completed(CounterWithCallback.Callback out) {
        for (RequestSeries series : all.get()) {
            series.completed()
                    .forEach((code, count) -> out.call(
                            (double) count, values(series, series.labels().dryRun(), code)));
        }
    }

    /** Adds up the series that differ only in {@code dry_run}. */
    private void terminated(CounterWithCallback.Callback out) {
        Map<List<String>, Long> sums = new HashMap<>();
        for (RequestSeries series : all.get()) {
            series.terminated().forEach((code, count) -> sums.merge(List.of(values(series, code)), count, Long::sum));
        }
        sums.forEach((labels, sum) -> out.call(sum.doubleValue(), labels.toArray(String[]::new)));
    }

    private void withoutDryRuns(MetricFamilies.Histograms out, Function<RequestSeries, Histogram> histogram) {
        all.get().stream()
                .filter(series -> series.labels().dryRun().isEmpty())
                .forEach(series -> out.call(histogram.apply(series), values(series)));
    }

    private void longRunning(GaugeWithCallback.Callback out) {
        Map<List<String>, Integer> sums = new HashMap<>();
        for (RequestSeries series : all.get()) {
            String verb = series.labels().verb();
            if (verb.equals("WATCH") || verb.equals("CONNECT")) {
                sums.merge(series.labels().values(), series.longRunning().get(), Integer::sum);
            }
        }
        sums.forEach((labels, sum) -> out.call(sum.doubleValue(), labels.toArray(String[]::new)));
    }

    /** Reports the deprecated APIs that were requested. None of the served deprecated APIs has a planned removal release. */
    private void deprecated(GaugeWithCallback.Callback out) {
        all.get().stream()
                .filter(series ->
                        series.duration().count() > 0 || series.longRunning().get() > 0)
                .map(RequestSeries::labels)
                .filter(labels -> isDeprecated(labels.resource()))
                .map(labels -> List.of(
                        labels.resource().group(),
                        labels.resource().version(),
                        labels.resource().resource(),
                        labels.subresource(),
                        ""))
                .distinct()
                .forEach(labels -> out.call(1, labels.toArray(String[]::new)));
    }

    private boolean isDeprecated(GroupVersionResource resource) {
        Kinds served = kinds.now();
        return served.resource(resource)
                .flatMap(type -> served.of(type).deprecation())
                .isPresent();
    }

    private static List<String> names(String... more) {
        return Stream.concat(RequestLabels.NAMES.stream(), Stream.of(more)).toList();
    }

    private static String[] values(RequestSeries series, String... more) {
        return Stream.concat(series.labels().values().stream(), Stream.of(more)).toArray(String[]::new);
    }
}
