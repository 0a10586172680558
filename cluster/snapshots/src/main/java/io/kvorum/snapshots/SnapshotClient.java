package io.kvorum.snapshots;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** A client for the local server's snapshot endpoint, authenticated with the server token. Not thread-safe. */
public final class SnapshotClient {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(10);
    /** The timeout for the server's response, long enough for a snapshot of a hundred gigabytes. Progress lines arrive much more often. */
    private static final Duration ANSWER_LIMIT = Duration.ofHours(2);

    private final URI server;
    private final ServerClient client;
    private String path = SnapshotEndpoint.PATH;
    private String feature = "snapshots";

    /** A line of the response before the result. */
    record Progress(String step, long done) {}

    private SnapshotClient(URI server, ServerClient client) {
        this.server = server;
        this.client = client;
    }

    /**
     * @param dataDirectory the server's data directory, such as {@code /var/lib/rancher/k3s}
     * @param token the cluster's token; null for the one in the data directory
     * @throws SnapshotOperationFailed if the CA or the token cannot be read
     */
    public static SnapshotClient of(Path dataDirectory, URI server, @Nullable String token) {
        Path authority = NodeFile.SERVER_CA.in(dataDirectory);
        Path tokenFile = NodeFile.TOKEN.in(dataDirectory);
        try {
            String text = token == null
                    ? ServerTokenFile.in(NodeFile.SERVER.in(dataDirectory))
                            .read()
                            .orElseThrow(() -> new NoSuchFileException(tokenFile.toString()))
                    : token;
            return new SnapshotClient(
                    server,
                    new ServerClient(server, Trust.forServers(Pem.certificates(authority), null))
                            .authorizedBy(new ServerToken(
                                            null,
                                            "server",
                                            ServerToken.parse(text).password())
                                    .authorization()));
        } catch (IOException | UncheckedIOException | PkiException e) {
            throw new SnapshotOperationFailed(
                    ("cannot read %s and %s; run this command as root on a server that has been started, or set its "
                                    + "--data-dir (%s)")
                            .formatted(authority, tokenFile, e.getMessage()),
                    e);
        }
    }

    /** Uses another endpoint with the same protocol. */
    public SnapshotClient at(String otherPath, String otherFeature) {
        path = otherPath;
        feature = otherFeature;
        return this;
    }

    /**
     * Blocks until the server has completed the request.
     *
     * @param progress receives the name of a step and its number of completed entries
     * @throws SnapshotOperationFailed if the server is unreachable or rejects the request
     */
    public <T> T ask(Object message, Class<T> result, BiConsumer<String, Long> progress) {
        ServerRequest request = ServerRequest.post(path, message)
                .header("Accept", SnapshotEndpoint.LINES)
                .within(ANSWER_LIMIT)
                .connectingWithin(CONNECT_LIMIT, ANSWER_LIMIT);
        try {
            JsonNode last = client.stream(request, (_, body) -> lastLine(body, progress));
            return ServerJson.read(last, result);
        } catch (ServerRequestFailed e) {
            throw new SnapshotOperationFailed(describe(e), e);
        } catch (IOException | JacksonException e) {
            throw new SnapshotOperationFailed("the request to %s failed: %s".formatted(server, e.getMessage()), e);
        }
    }

    private String describe(ServerRequestFailed failure) {
        if (failure.isRefused()) {
            return "no response from the server at %s; %s require a running server, so start it first"
                    .formatted(server, feature);
        }
        return switch (failure.status()) {
            case 0 -> "the request to %s failed: %s".formatted(server, failure.reason());
            case 401, 403 ->
                "the server rejected the token (status %d); use the token in server/token".formatted(failure.status());
            default -> failure.reason();
        };
    }

    private static JsonNode lastLine(InputStream body, BiConsumer<String, Long> progress) throws IOException {
        for (Iterator<JsonNode> lines = ServerJson.readEach(body); lines.hasNext(); ) {
            JsonNode line = lines.next();
            if (line.path("kind").asString("").equals("Status")) {
                throw new SnapshotOperationFailed(
                        ServerJson.read(line, ServerJson.Message.class).message());
            }
            if (!line.has("step")) {
                return line;
            }
            Progress reached = ServerJson.read(line, Progress.class);
            progress.accept(reached.step(), reached.done());
        }
        throw new IOException("the response was interrupted; is the server still running?");
    }
}
