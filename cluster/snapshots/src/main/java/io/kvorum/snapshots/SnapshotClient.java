package io.kvorum.snapshots;

import io.kvorum.http.CliConnection;
import io.kvorum.pki.ClusterCaTrustManager;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.pki.Trust;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A client for the local server's snapshot endpoint, authenticated with the server token. Not thread-safe. */
public final class SnapshotClient {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(10);
    /** The timeout for the server's response, long enough for a snapshot of a hundred gigabytes. Progress lines arrive much more often. */
    private static final Duration ANSWER_LIMIT = Duration.ofHours(2);

    private final URI server;
    private final String password;
    private final SSLContext tls;
    private String path = SnapshotEndpoint.PATH;
    private String feature = "snapshots";

    private SnapshotClient(URI server, String password, SSLContext tls) {
        this.server = server;
        this.password = password;
        this.tls = tls;
    }

    /**
     * @param dataDirectory the server's data directory, such as {@code /var/lib/rancher/k3s}
     * @param token the cluster's token; null for the one in the data directory
     * @throws SnapshotOperationFailed if the CA or the token cannot be read
     */
    public static SnapshotClient of(Path dataDirectory, URI server, @Nullable String token) {
        Path authority = dataDirectory.resolve("server/tls/server-ca.crt");
        Path tokenFile = dataDirectory.resolve("server/token");
        try {
            String text = token == null
                    ? ServerTokenFile.in(dataDirectory.resolve("server"))
                            .read()
                            .orElseThrow(() -> new NoSuchFileException(tokenFile.toString()))
                    : token;
            return new SnapshotClient(
                    server,
                    ServerToken.parse(text).password(),
                    Trust.clientContext(new ClusterCaTrustManager(Pem.certificates(authority)), null));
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

    private String credentials() {
        byte[] pair = ("server:" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    /**
     * Blocks until the server has completed the request.
     *
     * @param progress receives the name of a step and its number of completed entries
     * @throws SnapshotOperationFailed if the server is unreachable or rejects the request
     */
    public JsonNode ask(ObjectNode request, BiConsumer<String, Long> progress) {
        try {
            HttpURLConnection connection = post(request.toString().getBytes(StandardCharsets.UTF_8));
            int status = connection.getResponseCode();
            if (status == 401 || status == 403) {
                throw new SnapshotOperationFailed(
                        "the server rejected the token (status %d); use the token in server/token".formatted(status));
            }
            JsonNode last = lastLine(CliConnection.answer(connection), progress);
            if (last.path("kind").asString("").equals("Status") || status != 200) {
                throw new SnapshotOperationFailed(
                        last.path("message").asString("the server responded with status " + status));
            }
            return last;
        } catch (ConnectException e) {
            throw new SnapshotOperationFailed(
                    "no response from the server at %s; %s require a running server, so start it first"
                            .formatted(server, feature),
                    e);
        } catch (IOException e) {
            throw new SnapshotOperationFailed("the request to %s failed: %s".formatted(server, e), e);
        }
    }

    private HttpURLConnection post(byte[] request) throws IOException {
        HttpURLConnection connection = CliConnection.to(server.resolve(path), tls, CONNECT_LIMIT, ANSWER_LIMIT);
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setRequestProperty("Accept", SnapshotEndpoint.LINES);
        connection.setRequestProperty("Authorization", credentials());
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode(request.length); // so that the request is never resent
        try (OutputStream out = connection.getOutputStream()) {
            out.write(request);
        }
        return connection;
    }

    private JsonNode lastLine(InputStream body, BiConsumer<String, Long> progress) throws IOException {
        try (var lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode document = JsonMapper.shared().readTree(line);
                if (!document.has("step")) {
                    return document;
                }
                progress.accept(
                        document.path("step").asString(""),
                        document.path("done").asLong(0));
            }
        } catch (tools.jackson.core.JacksonException e) {
            throw new IOException("the response is not JSON: " + e.getOriginalMessage(), e);
        }
        throw new IOException("the response was interrupted; is the server still running?");
    }
}
