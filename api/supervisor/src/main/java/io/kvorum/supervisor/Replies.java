package io.kvorum.supervisor;

import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Writes the supervisor's responses. Thread-safe. */
final class Replies {
    private Replies() {}

    static void text(Exchange exchange, String text) throws IOException {
        exchange.respond(200, "text/plain", text.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends the rejection as a Kubernetes Status, which kubectl and K3s agents show as text. */
    static void rejection(Exchange exchange, RequestRejected rejection) throws IOException {
        ObjectNode status = JsonMapper.shared().createObjectNode();
        status.put("kind", "Status").put("apiVersion", "v1");
        status.putObject("metadata");
        status.put("status", "Failure")
                .put("message", rejection.getMessage())
                .put("reason", rejection.reason())
                .put("code", rejection.status());
        switch (rejection.status()) {
            case 401 -> exchange.responseHeaders().set("WWW-Authenticate", "Basic realm=\"kvorum\"");
            case 429, 503 -> exchange.responseHeaders().set("Retry-After", "1");
            default -> {}
        }
        ServerJson.respond(exchange, rejection.status(), status);
    }
}
