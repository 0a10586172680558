package io.kvorum.membership;

import io.kvorum.model.task.Threads;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A client for the supervisor API that tries each server until one responds. Used by servers, agents and CLI commands. Thread-safe; each
 * call has a deadline.
 */
public final class SupervisorClient implements AutoCloseable {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(20);
    private static final int MAX_BYTES = 16 << 20;

    private final List<URI> servers;
    private final Map<String, String> credentials;
    private final HttpClient http;

    /**
     * @param credentials headers for every request
     * @param identity the client certificate; null for none
     */
    public SupervisorClient(
            List<URI> servers,
            Map<String, String> credentials,
            X509ExtendedTrustManager trust,
            @Nullable KeyManager identity) {
        this.servers = List.copyOf(servers);
        this.credentials = Map.copyOf(credentials);
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(Trust.clientContext(trust, identity))
                .connectTimeout(CONNECT_LIMIT)
                .executor(task -> Threads.start("supervisor-client", task))
                .build();
    }

    /**
     * A client that sends the token, but only to servers that match its CA hash.
     *
     * @throws IOException if no server responds; can be retried
     * @throws SupervisorRejected if the server belongs to another cluster
     */
    public static SupervisorClient connect(URI server, ServerToken token) throws IOException {
        return TrustedCluster.find(server, token).client();
    }

    /** @throws SupervisorRejected for any unsuccessful response */
    public byte[] get(String path, Map<String, String> headers) throws IOException {
        return ask("GET", path, headers, BodyPublishers.noBody(), ANSWER_LIMIT);
    }

    /** @throws SupervisorRejected for any unsuccessful response */
    public byte[] post(String path, Map<String, String> headers, byte[] body, Duration limit) throws IOException {
        return ask("POST", path, headers, BodyPublishers.ofByteArray(body), limit);
    }

    /** @throws SupervisorRejected for any unsuccessful response */
    public byte[] put(String path, byte[] json, Duration limit) throws IOException {
        return ask("PUT", path, Map.of("Content-Type", "application/json"), BodyPublishers.ofByteArray(json), limit);
    }

    /** The result of {@link #get} as text. */
    public String text(String path, Map<String, String> headers) throws IOException {
        return new String(get(path, headers), StandardCharsets.UTF_8);
    }

    private byte[] ask(String method, String path, Map<String, String> headers, BodyPublisher body, Duration limit)
            throws IOException {
        IOException last = new IOException("no server address is known");
        for (URI server : servers) {
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(server.resolve(path)).timeout(limit).method(method, body);
            credentials.forEach(request::header);
            headers.forEach(request::header);
            try {
                return answer(server.resolve(path), http.send(request.build(), BodyHandlers.ofInputStream()));
            } catch (HttpTimeoutException e) {
                last = new HttpTimeoutException("no response from %s: %s".formatted(server.getAuthority(), reason(e)));
            } catch (IOException e) {
                last = new IOException("no response from %s: %s".formatted(server.getAuthority(), reason(e)), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted during a request to " + server.getAuthority());
            }
        }
        throw last;
    }

    private static String reason(IOException e) {
        if (e.getMessage() != null) {
            return e.getMessage();
        }
        return e instanceof ConnectException
                ? "connection refused"
                : e.getClass().getSimpleName();
    }

    private static byte[] answer(URI asked, HttpResponse<InputStream> response) throws IOException {
        try (InputStream in = response.body()) {
            byte[] body = in.readNBytes(MAX_BYTES);
            if (response.statusCode() / 100 != 2) {
                throw new SupervisorRejected(
                        response.statusCode(), "%s (%d): %s".formatted(asked, response.statusCode(), message(body)));
            }
            return body;
        }
    }

    /** The message of a Kubernetes Status, or else the raw body. */
    private static String message(byte[] body) {
        String text = new String(body, StandardCharsets.UTF_8).strip();
        try {
            String message = JsonMapper.shared().readTree(text).path("message").asString("");
            return message.isEmpty() ? text : message.strip();
        } catch (JacksonException e) {
            return text;
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
