package io.kvorum.apiserver.requestmetrics;

import io.kvorum.apiserver.http.LongRunning;
import io.kvorum.apiserver.http.ObservedExchange;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.http.RequestNotes;
import org.jspecify.annotations.Nullable;

/**
 * Measures one request. A request that is rejected before it reaches its handler is only counted, so that clients without access create no
 * histograms. Used by the request's thread.
 */
public final class RequestMeasurement {
    private final RequestSeries series;
    private final RequestInfo request;
    private final ObservedExchange exchange;
    private final long startNanos = System.nanoTime();
    /** Null until the request reaches its handler. */
    private @Nullable RequestNotes notes;

    private boolean isTimedOut;

    RequestMeasurement(RequestSeries series, RequestInfo request, ObservedExchange exchange) {
        this.series = series;
        this.request = request;
        this.exchange = exchange;
    }

    /** Records that the request is authorized and reaches its handler. */
    public void dispatched(RequestNotes collected) {
        notes = collected;
        if (LongRunning.is(request)) {
            series.longRunning().incrementAndGet();
        }
    }

    /** Records that the server aborted the request at its time limit. */
    public void timedOut() {
        isTimedOut = true;
    }

    /** Records the response, whose code is 0 if none was sent. Call it once. Returns the request's duration in nanoseconds. */
    public long end() {
        long nanos = System.nanoTime() - startNanos;
        int code = exchange.status();
        // As upstream, the responses of an aggregated API server do not count towards this server's availability.
        boolean isAggregated = series.labels().component().equals(RequestMetrics.AGGREGATOR);
        if (isTimedOut) {
            series.terminated().increment(504);
        } else if ((code == 429 && notes == null) || (code == 503 && isAggregated)) {
            series.terminated().increment(code);
        }
        if (notes != null && LongRunning.is(request)) {
            series.longRunning().decrementAndGet();
        }
        if (!isAggregated) {
            series.completed().increment(code);
            observe(nanos);
        }
        return nanos;
    }

    private void observe(long nanos) {
        if (notes == null) {
            return;
        }
        series.duration().observeNanos(nanos);
        if (!LongRunning.is(request)) {
            series.sliDuration().observeNanos(Math.max(0, nanos - notes.waitedNanos()));
        }
        if (exchange.method().equals("GET")) {
            series.responseBytes().observe((double) exchange.responseBytes());
        }
    }
}
