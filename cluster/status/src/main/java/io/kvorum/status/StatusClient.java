package io.kvorum.status;

import io.kvorum.files.DataMount;
import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.model.OperatorError;
import io.kvorum.pki.Trust;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Requests the status from a server, with the administrator's certificate in this host's data directory. Thread-safe. */
public final class StatusClient {

    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
    private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(15);

    private final URI server;
    private final ServerClient client;

    /** @throws OperatorError if the URL is invalid, this host is not a server, or its files are not readable */
    public StatusClient(Path dataDirectory, URI server) {
        if (!"https".equals(server.getScheme()) || server.getHost() == null || server.getPort() > 65_535) {
            throw new OperatorError("--server must be a URL such as https://127.0.0.1:6443");
        }
        Path directory = dataDirectory.resolve("server/tls");
        DataMount.OF_HOST
                .problem(dataDirectory)
                .or(() -> DataMount.OF_HOST.problem(dataDirectory.resolve("server/db")))
                .or(() -> DataMount.OF_HOST.problem(directory))
                .ifPresent(problem -> {
                    throw new OperatorError("the data directory " + problem);
                });
        if (Files.notExists(directory) && Files.isDirectory(dataDirectory.resolve("agent"))) {
            throw new OperatorError(
                    "no server has started on this host, or this node is an agent: run `k3s doctor` to check it, or run this command on a server");
        }
        this.server = server;
        this.client = new ServerClient(server, Trust.forLocalAdmin(directory));
    }

    /**
     * Returns the status in the format of {@link StatusJson}.
     *
     * @throws OperatorError if the server does not return it
     */
    public JsonNode status() {
        return send(ServerRequest.get(StatusService.PATH), JsonNode.class);
    }

    /** Sends a POST request without a body, and returns the response. */
    public <T> T post(String path, Class<T> type) {
        return send(ServerRequest.post(path), type);
    }

    /** Sends any request to the server. */
    public <T> T send(ServerRequest request, Duration limit, Class<T> type) {
        try {
            return client.send(request.within(limit).connectingWithin(CONNECT_LIMIT, RESPONSE_LIMIT))
                    .read(type);
        } catch (ServerRequestFailed e) {
            throw new OperatorError(describe(e), e);
        }
    }

    /**
     * Creates a link to the status page, and returns its {@code url} and when it {@code expires}.
     *
     * @throws OperatorError if the server does not return it
     */
    public JsonNode link() {
        return post("/v1-k3s/status-link", JsonNode.class);
    }

    /**
     * Acknowledges a problem, and returns a confirmation.
     *
     * @param duration in Go's format; null for as long as the problem lasts
     */
    public String acknowledge(String problem, @Nullable String duration) {
        String path = acknowledgementPath(problem)
                + (duration == null ? "" : "&for=" + URLEncoder.encode(duration, StandardCharsets.UTF_8));
        return post(path, ServerJson.Message.class).message();
    }

    /** Withdraws an acknowledgement, and returns a confirmation. */
    public String unacknowledge(String problem) {
        return send(ServerRequest.delete(acknowledgementPath(problem)), ServerJson.Message.class)
                .message();
    }

    private static String acknowledgementPath(String problem) {
        return AcknowledgementRoute.PATH + "?problem=" + URLEncoder.encode(problem, StandardCharsets.UTF_8);
    }

    private <T> T send(ServerRequest request, Class<T> type) {
        return send(request, RESPONSE_LIMIT, type);
    }

    private String describe(ServerRequestFailed failure) {
        if (failure.isRefused()) {
            return "the server at %s is not running, or is still starting; run `k3s doctor` to find the cause"
                    .formatted(server);
        }
        return switch (failure.status()) {
            case 0 ->
                "no valid response from the server at %s (%s); run `k3s doctor` to find the cause"
                        .formatted(server, failure.reason());
            case 400 -> failure.reason();
            default ->
                "the server at %s responded with status %d: %s".formatted(server, failure.status(), failure.reason());
        };
    }
}
