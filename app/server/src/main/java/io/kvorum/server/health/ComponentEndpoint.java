package io.kvorum.server.health;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Serves the paths of the controller manager's and the scheduler's ports. The health paths need no credentials. The API server
 * authenticates, authorizes and serves the metrics paths, because all three components share its registry. Thread-safe.
 */
final class ComponentEndpoint implements Endpoint {
    private final Endpoint api;

    ComponentEndpoint(Endpoint api) {
        this.api = api;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        switch (exchange.path()) {
            case "/metrics", "/metrics/slis" -> api.handle(exchange);
            case "/healthz", "/livez", "/readyz" -> text(exchange, 200, health(exchange));
            default -> text(exchange, 404, "404 page not found\n");
        }
    }

    /** As in upstream, a server that is not the leader is healthy. */
    private static String health(Exchange exchange) {
        return exchange.query().first("verbose").isPresent()
                ? "[+]ping ok\n%s check passed\n".formatted(exchange.path().substring(1))
                : "ok";
    }

    private static void text(Exchange exchange, int status, String text) throws IOException {
        exchange.responseHeaders().set("X-Content-Type-Options", "nosniff");
        exchange.respond(status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }
}
