package io.kvorum.client;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts and times the requests of one or more API clients, for upstream's {@code rest_client_*} metrics. It uses no metrics library,
 * so that agents and commands load none. Bounded by the number of HTTP methods and status codes. Thread-safe.
 */
public final class RestClientMetrics {
    /** The upper bounds of the duration buckets in seconds. The last is infinite. */
    public static final List<Double> BOUNDS =
            List.of(0.005, 0.025, 0.1, 0.25, 0.5, 1.0, 2.0, 4.0, 8.0, 15.0, 30.0, 60.0, Double.POSITIVE_INFINITY);

    private static final Buckets BUCKETS = Buckets.of(BOUNDS.stream()
            .mapToDouble(Double::doubleValue)
            .filter(Double::isFinite)
            .toArray());
    private static final int NO_RESPONSE = 0;

    /** A series of {@code rest_client_requests_total}. The code is {@code <error>} for requests without a response. */
    public record Requests(String code, String host, String method, long count) {}

    /**
     * A series of {@code rest_client_request_duration_seconds}: the time until the response begins, excluding watches.
     *
     * @param counts one per element of {@link #BOUNDS}, not cumulative
     */
    public record Durations(String host, String verb, List<Long> counts, double sumSeconds) {}

    private record Outcome(String host, String method, int code) {}

    private record Target(String host, String method) {}

    private final Map<Outcome, LongAdder> requests = new ConcurrentHashMap<>();
    private final Map<Target, Histogram> durations = new ConcurrentHashMap<>();

    /** Returns the metrics of a client; empty if {@link Clients} did not create it. */
    public static Optional<RestClientMetrics> of(KubernetesClient client) {
        return client.getHttpClient() instanceof Interceptor.RequestTags tags
                ? Optional.ofNullable(tags.getTag(RestClientMetrics.class))
                : Optional.empty();
    }

    public List<Requests> requests() {
        return requests.entrySet().stream()
                .map(series -> requests(series.getKey(), series.getValue().sum()))
                .sorted(Comparator.comparing(Requests::code)
                        .thenComparing(Requests::host)
                        .thenComparing(Requests::method))
                .toList();
    }

    public List<Durations> durations() {
        return durations.entrySet().stream()
                .map(series -> durations(series.getKey(), series.getValue().snapshot()))
                .sorted(Comparator.comparing(Durations::host).thenComparing(Durations::verb))
                .toList();
    }

    /** @param query the request's query, with or without its path */
    void responded(String host, String method, String query, int code, long tookNanos) {
        count(new Outcome(host, method, code));
        if (!query.contains("watch=true")) {
            durations
                    .computeIfAbsent(new Target(host, method), _ -> new Histogram(BUCKETS))
                    .observeNanos(tookNanos);
        }
    }

    void failed(String host, String method) {
        count(new Outcome(host, method, NO_RESPONSE));
    }

    private void count(Outcome outcome) {
        requests.computeIfAbsent(outcome, _ -> new LongAdder()).increment();
    }

    private static Requests requests(Outcome outcome, long count) {
        String code = outcome.code == NO_RESPONSE ? "<error>" : Integer.toString(outcome.code);
        return new Requests(code, outcome.host, outcome.method, count);
    }

    private static Durations durations(Target target, Histogram.Snapshot histogram) {
        return new Durations(target.host, target.method, histogram.counts(), histogram.sum());
    }
}
