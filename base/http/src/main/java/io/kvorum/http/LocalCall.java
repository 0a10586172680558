package io.kvorum.http;

import io.kvorum.model.LazyTimer;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Calls an {@link Endpoint} in this process without sockets, as a client with a fixed identity. Thread-safe.
 *
 * <p>Each call runs on its own virtual thread. The response body is buffered up to 512 KiB, after which a slow reader blocks the
 * endpoint. The caller waits for the status for 90 s by default. The endpoint's write fails if the reader reads nothing for 60 s. A
 * reader waits as long as the endpoint runs, or until it is interrupted. Closing the body early interrupts the endpoint's thread and
 * fails its later writes.
 */
public final class LocalCall {
    /** Longer than the API server's own timeout of 60 s, so that the caller gets its response. */
    private static final Duration ANSWER_DEADLINE = Duration.ofSeconds(90);

    private final Endpoint endpoint;
    private final Supplier<List<X509Certificate>> identity;
    private final Duration answerDeadline;
    private final LazyTimer timer = new LazyTimer();

    private LocalCall(Endpoint endpoint, Supplier<List<X509Certificate>> identity, Duration answerDeadline) {
        this.endpoint = endpoint;
        this.identity = identity;
        this.answerDeadline = answerDeadline;
    }

    /** @param identity the client certificate chain that the endpoint sees, leaf first; empty for none */
    public static LocalCall to(Endpoint endpoint, List<X509Certificate> identity) {
        List<X509Certificate> chain = List.copyOf(identity);
        return to(endpoint, () -> chain);
    }

    /** @param identity called for each request, so that the certificate can be renewed */
    public static LocalCall to(Endpoint endpoint, Supplier<List<X509Certificate>> identity) {
        return new LocalCall(endpoint, identity, ANSWER_DEADLINE);
    }

    public LocalCall withAnswerDeadline(Duration deadline) {
        return new LocalCall(endpoint, identity, deadline);
    }

    /**
     * Sends a request and returns as soon as status and headers are known.
     *
     * @param body read by the endpoint's thread; the caller must not use it until the response is complete
     * @throws IOException if no status arrived within the deadline, or the endpoint failed before it responded
     */
    public Response send(String method, String rawPathAndQuery, Headers headers, InputStream body) throws IOException {
        LocalExchange exchange =
                new LocalExchange(method, rawPathAndQuery, Headers.copyOf(headers), body, identity.get());
        exchange.start(endpoint);
        try {
            return timer.await(exchange.answer(), answerDeadline);
        } catch (InterruptedException e) {
            exchange.cancel();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the response to " + exchange);
        } catch (TimeoutException e) {
            exchange.cancel();
            throw new IOException("no response to %s within %s".formatted(exchange, answerDeadline), e);
        } catch (ExecutionException e) {
            throw new IOException("%s failed: %s".formatted(exchange, e.getCause()), e.getCause());
        }
    }

    /** The response. Always close the body, even if it is not fully read. */
    public record Response(int status, Headers headers, InputStream body) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            body.close();
        }
    }
}
