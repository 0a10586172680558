package io.kvorum.http;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * The HTTPS listener, for HTTP/1.1 and HTTP/2. Each request runs on its own virtual thread, which is interrupted when the client
 * disconnects. Started and stopped once; its addresses can be read from any thread.
 */
public final class HttpsServer implements AutoCloseable {
    private static final Duration CLOSE_DEADLINE = Duration.ofSeconds(10);

    private final JettyListener listener;

    public HttpsServer(HttpConfig config, Tls tls, Endpoint endpoint) {
        this.listener = new JettyListener(config, tls, endpoint);
    }

    /** @throws BindFailed if any address cannot be bound; none stays bound then */
    public void start() {
        listener.start();
    }

    /**
     * Leaves each new connection to the kernel until the client sends data, for up to a second. A check that only connects then does not
     * wake this process. Call it after {@link #start}.
     */
    public void ignoreConnectChecks() {
        addresses().forEach(DeferredAccept::enable);
    }

    /** Returns the bound addresses with their actual ports, in the configured order. */
    public List<InetSocketAddress> addresses() {
        return listener.addresses();
    }

    /** Returns the number of failed TLS handshakes. Thread-safe. */
    public long failedHandshakes() {
        return listener.failedHandshakes();
    }

    /** Closes the matching connections, whether idle, in use or upgraded, and returns their number. Thread-safe. */
    public int closeConnections(Predicate<ClientConnection> filter) {
        return listener.closeConnections(filter);
    }

    /** Stops accepting connections, so that new ones are refused immediately, and tells clients to send no further requests on theirs. */
    public void rejectNew() {
        listener.rejectNew();
    }

    /**
     * Stops accepting requests, waits for in-flight ones until the deadline, then interrupts them and closes all connections.
     *
     * @return true if every request finished in time
     */
    public boolean stop(Duration deadline) {
        return listener.stop(deadline);
    }

    @Override
    public void close() {
        listener.stop(CLOSE_DEADLINE);
    }
}
