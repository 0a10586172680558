package io.kvorum.client;

import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Records each request of a network client in {@link RestClientMetrics}. Thread-safe. */
final class MetricsInterceptor implements Interceptor {
    private final RestClientMetrics metrics;
    private final String host;

    MetricsInterceptor(RestClientMetrics metrics, String host) {
        this.metrics = metrics;
        this.host = host;
    }

    @Override
    public AsyncBody.Consumer<List<ByteBuffer>> consumer(
            AsyncBody.Consumer<List<ByteBuffer>> consumer, HttpRequest request) {
        return new TimedConsumer(consumer, System.nanoTime());
    }

    /** Records a completed request. A WebSocket upgrade, for which the consumer is null, is not recorded. */
    @Override
    public void after(
            HttpRequest request, HttpResponse<?> response, AsyncBody.@Nullable Consumer<List<ByteBuffer>> consumer) {
        TimedConsumer timed = consumer == null ? null : consumer.unwrap(TimedConsumer.class);
        if (timed != null) {
            String query = Objects.requireNonNullElse(request.uri().getRawQuery(), "");
            metrics.responded(host, request.method(), query, response.code(), System.nanoTime() - timed.startNanos);
        }
    }

    /** Records a connection failure. fabric8 calls this method only before a retry, so a request's last failed attempt is not counted. */
    @Override
    public void afterConnectionFailure(HttpRequest request, Throwable failure) {
        metrics.failed(host, request.method());
    }

    /** Holds a request's start time. Of the objects that an interceptor supplies, fabric8 passes only the consumer to {@link #after}. */
    private record TimedConsumer(AsyncBody.Consumer<List<ByteBuffer>> next, long startNanos)
            implements AsyncBody.Consumer<List<ByteBuffer>> {
        @Override
        public void consume(List<ByteBuffer> buffers, AsyncBody body) throws Exception {
            next.consume(buffers, body);
        }

        @Override
        public <U> @Nullable U unwrap(Class<U> type) {
            return type.isInstance(this) ? type.cast(this) : next.unwrap(type);
        }
    }
}
