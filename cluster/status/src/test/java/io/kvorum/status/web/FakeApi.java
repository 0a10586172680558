package io.kvorum.status.web;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An API server with reviews and lists. The bearer token {@code secret} belongs to alice, and permissions to her group. Thread-safe. */
final class FakeApi implements Endpoint {
    /** The paths that the group may get and the resources that it may list. */
    final Set<String> permissions = ConcurrentHashMap.newKeySet();
    /** The comma-separated objects of each resource. */
    final Map<String, String> items = new ConcurrentHashMap<>();

    volatile boolean isTokenValid = true;
    volatile boolean isAuthorizerWorking = true;

    @Override
    public void handle(Exchange exchange) throws IOException {
        String resource = exchange.path().substring(exchange.path().lastIndexOf('/') + 1);
        switch (resource) {
            case "selfsubjectreviews" -> {
                boolean isAlice = exchange.requestHeaders().all("Authorization").contains("Bearer secret");
                send(exchange, isAlice && isTokenValid ? 201 : 401, """
                        {"status": {"userInfo": {"username": "alice", "groups": ["operators"]}}}""");
            }
            case "subjectaccessreviews" -> {
                JsonNode spec = JsonMapper.shared().readTree(exchange.body()).path("spec");
                String target = spec.at("/nonResourceAttributes/path").asString("")
                        + spec.at("/resourceAttributes/resource").asString("");
                boolean isAllowed =
                        spec.at("/groups/0").asString("").equals("operators") && permissions.contains(target);
                send(exchange, isAuthorizerWorking ? 201 : 500, "{\"status\": {\"allowed\": " + isAllowed + "}}");
            }
            default ->
                send(
                        exchange,
                        200,
                        "{\"metadata\": {\"a\": 1}, \"items\": [" + items.getOrDefault(resource, "") + "]}");
        }
    }

    private static void send(Exchange exchange, int status, String body) throws IOException {
        exchange.respond(status, "application/json", body.getBytes(StandardCharsets.UTF_8));
    }
}
