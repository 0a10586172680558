package io.kvorum.serverconnection.balancer;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;

/**
 * Requests {@code /ping} over a reused TLS connection. The TLS context decides whether to verify the host name, because a server
 * may be reached at an address that is not in its certificate yet. Thread-safe.
 */
public final class PingCheck implements HealthCheck {
    private static final int MAX_BODY_BYTES = 1024;

    private final Duration deadline;
    private final ServerClient client;

    /** @param tls trusts the cluster's server CA */
    public PingCheck(SSLContext tls, Duration deadline) {
        this.deadline = deadline;
        this.client = new ServerClient(List.of(), tls);
    }

    @Override
    public boolean isServing(ServerAddress server) {
        try {
            // Streaming starts no thread. The connection is reused only after its response has been read.
            return client.at(URI.create("https://" + server.authority())).stream(
                    ServerRequest.get("/ping")
                            .within(deadline)
                            .connectingWithin(deadline, deadline)
                            .acceptingBytes(MAX_BODY_BYTES),
                    (_, body) -> body.readNBytes(MAX_BODY_BYTES).length < MAX_BODY_BYTES);
        } catch (IOException | IllegalArgumentException unreachable) {
            return false;
        }
    }
}
