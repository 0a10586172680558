package io.kvorum.controlplane;

import io.kvorum.client.RestClientMetrics;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;

/** Exports {@link RestClientMetrics} to a registry under upstream's names. Stateless. */
final class RestClientCollectors {
    private RestClientCollectors() {}

    static void register(RestClientMetrics metrics, PrometheusRegistry registry) {
        CounterWithCallback.builder()
                .name("rest_client_requests_total")
                .help("Requests of the controllers and the scheduler to the API server, by status code and method.")
                .labelNames("code", "host", "method")
                .callback(samples -> metrics.requests()
                        .forEach(series ->
                                samples.call((double) series.count(), series.code(), series.host(), series.method())))
                .register(registry);
        Collector durations = () -> durations(metrics);
        registry.register(durations);
    }

    private static HistogramSnapshot durations(RestClientMetrics metrics) {
        HistogramSnapshot.Builder histogram = HistogramSnapshot.builder()
                .name("rest_client_request_duration_seconds")
                .help("Time until the API server's response begins, excluding watches.");
        for (RestClientMetrics.Durations series : metrics.durations()) {
            histogram.dataPoint(HistogramSnapshot.HistogramDataPointSnapshot.builder()
                    .labels(Labels.of("host", series.host(), "verb", series.verb()))
                    .classicHistogramBuckets(ClassicHistogramBuckets.of(RestClientMetrics.BOUNDS, series.counts()))
                    .sum(series.sumSeconds())
                    .build());
        }
        return histogram.build();
    }
}
