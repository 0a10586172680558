package io.kvorum.http;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** An HTTP/1.1 listener without TLS, for health and metrics ports; otherwise like {@link HttpsServer}. */
public final class PlainHttpServer implements AutoCloseable {
    private static final Duration CLOSE_DEADLINE = Duration.ofSeconds(2);

    private final JettyListener listener;

    public PlainHttpServer(HttpConfig config, Endpoint endpoint) {
        this.listener = new JettyListener(config, null, endpoint);
    }

    /** @throws BindFailed if any address cannot be bound; none stays bound then */
    public void start() {
        listener.start();
    }

    public List<InetSocketAddress> addresses() {
        return listener.addresses();
    }

    @Override
    public void close() {
        listener.stop(CLOSE_DEADLINE);
    }
}
