package io.kvorum.apiserver.requestmetrics;

import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The values of all request metrics for one set of labels. Thread-safe.
 *
 * @param sliDuration the duration without the time in queues and admission webhooks
 */
record RequestSeries(
        RequestLabels labels,
        CodeCounts completed,
        CodeCounts terminated,
        AtomicInteger longRunning,
        Histogram duration,
        Histogram sliDuration,
        Histogram responseBytes) {
    private static final Buckets SLI_SECONDS =
            Buckets.of(0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60);
    private static final Buckets RESPONSE_BYTES = Buckets.of(1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9);

    RequestSeries(RequestLabels labels) {
        this(
                labels,
                new CodeCounts(),
                new CodeCounts(),
                new AtomicInteger(),
                new Histogram(Buckets.REQUEST_SECONDS),
                new Histogram(SLI_SECONDS),
                new Histogram(RESPONSE_BYTES));
    }
}
