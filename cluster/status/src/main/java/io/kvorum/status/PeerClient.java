package io.kvorum.status;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerResponse;
import io.kvorum.model.UrlHost;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;

/**
 * Requests the reports of other servers. Each request has its own TCP connection. Even on a busy host, the kernel accepts a connection
 * at once, so a short connect timeout distinguishes a powered-off host from a slow one. Thread-safe.
 */
final class PeerClient {
    static final Duration CONNECT_LIMIT = Duration.ofMillis(300);
    static final Duration RESPONSE_LIMIT = Duration.ofSeconds(3);
    private static final int MAX_BYTES = 64 << 10;

    private final Supplier<SSLContext> tls;
    private final int port;

    PeerClient(Supplier<SSLContext> tls, int port) {
        this.tls = tls;
        this.port = port;
    }

    /**
     * Returns the server's report; empty if it responds without one, as it does while it starts.
     *
     * @throws IOException if it does not respond
     */
    Optional<ServerReport> report(String address) throws IOException {
        if (address.isEmpty()) {
            throw new IOException("the server has no address");
        }
        ServerResponse response = new ServerClient(URI.create("https://" + UrlHost.of(address) + ":" + port), tls.get())
                .exchange(ServerRequest.get(StatusService.REPORT_PATH)
                        .header("Connection", "close")
                        .within(RESPONSE_LIMIT)
                        .connectingWithin(CONNECT_LIMIT, RESPONSE_LIMIT)
                        .acceptingBytes(MAX_BYTES));
        return response.status() == 200
                ? Optional.of(ServerReport.of(response.read(JsonNode.class)))
                : Optional.empty();
    }
}
