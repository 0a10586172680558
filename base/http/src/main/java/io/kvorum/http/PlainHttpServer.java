package io.kvorum.http;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** An HTTP/1.1 listener without TLS, for health and metrics ports; otherwise like {@link HttpsServer}. */
public final class PlainHttpServer implements AutoCloseable {
    private static final Duration CLOSE_DEADLINE = Duration.ofSeconds(2);

    private final JettyListener door;

    public PlainHttpServer(HttpConfig config, Endpoint endpoint) {
        this.door = new JettyListener(config, null, endpoint);
    }

    /** @throws BindFailed if any address cannot be bound; none stays bound then */
    public void start() {
        door.start();
    }

    public List<InetSocketAddress> addresses() {
        return door.addresses();
    }

    @Override
    public void close() {
        door.stop(CLOSE_DEADLINE);
    }
}
