package io.kvorum.client;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets one of several concurrent requests go first. The JDK's HTTP client would open a connection for each of them while it has none, and
 * all watches of a node reconnect at once. Thread-safe.
 */
final class ConnectionGate {
    private static final Duration MAX_WAIT = Duration.ofSeconds(3);

    private final AtomicReference<@Nullable CountDownLatch> first = new AtomicReference<>();

    /** Sends the request through the client's gate, if it has one. */
    static <T> T pass(KubernetesClient client, Supplier<T> request) {
        ConnectionGate gate = client.getHttpClient() instanceof Interceptor.RequestTags tags
                ? tags.getTag(ConnectionGate.class)
                : null;
        return gate == null ? request.get() : gate.pass(request);
    }

    private <T> T pass(Supplier<T> request) {
        var own = new CountDownLatch(1);
        CountDownLatch earlier = first.compareAndExchange(null, own);
        if (earlier != null) {
            await(earlier);
            return request.get();
        }
        try {
            return request.get();
        } finally {
            first.set(null);
            own.countDown();
        }
    }

    private static void await(CountDownLatch earlier) {
        try {
            var _ = earlier.await(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KubernetesClientException("interrupted while waiting for a connection", e);
        }
    }
}
