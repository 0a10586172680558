package io.kvorum.status.doctor.probe;

import io.kvorum.model.UrlHost;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.pki.ClusterCaTrustManager;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import io.kvorum.status.doctor.facts.Fact;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.net.ssl.KeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An HTTPS client that trusts only the cluster's CA, and uses no proxy. Callers bound each call with a {@link BoundedCall}. Thread-safe. */
final class ClusterClient implements AutoCloseable {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(8);
    private static final long MAX_BYTES = 32 << 20;

    private final Fact<HttpClient> http;

    private ClusterClient(Callable<HttpClient> builder) {
        this.http = Fact.gather(Duration.ofSeconds(20), builder);
    }

    /**
     * Creates a client for API servers, at any address.
     *
     * @param leaf the name of the client certificate in the directory
     */
    static ClusterClient forServers(Path directory, String leaf) {
        return new ClusterClient(() -> {
            var identity = new Identity(
                    Pem.privateKey(directory.resolve(leaf + ".key")),
                    Pem.certificates(directory.resolve(leaf + ".crt")));
            return build(new ClusterCaTrustManager(authorities(directory)), new ReloadableKeyManager(identity));
        });
    }

    /** Creates a client that presents no credentials. */
    static ClusterClient forKubelets(Path directory) {
        return new ClusterClient(() -> build(Trust.in(authorities(directory)), null));
    }

    private static List<X509Certificate> authorities(Path directory) {
        return Pem.certificates(directory.resolve("server-ca.crt"));
    }

    private static HttpClient build(X509ExtendedTrustManager trust, @Nullable KeyManager identity) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .sslContext(Trust.clientContext(trust, identity))
                .connectTimeout(CONNECT_LIMIT)
                .build();
    }

    static URI url(String address, int port) {
        return URI.create("https://%s:%d".formatted(UrlHost.of(address), port));
    }

    static String host(URI url) {
        return Objects.requireNonNullElse(url.getHost(), "").replaceAll("[\\[\\]]", "");
    }

    HttpResponse<String> get(URI server, String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(server.resolve(path)).build());
    }

    HttpResponse<String> post(URI server, String path, String json) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(server.resolve(path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build());
    }

    <T> T read(URI server, String path, Class<T> type) throws IOException, InterruptedException {
        return parse(server, path, get(server, path), type);
    }

    private static <T> T parse(URI server, String path, HttpResponse<String> response, Class<T> type)
            throws IOException {
        if (response.statusCode() == 404 && path.startsWith("/v1-k3s/")) {
            throw new IOException("%s runs a release without %s".formatted(server.getAuthority(), path));
        }
        if (response.statusCode() != 200) {
            throw new IOException(
                    "%s responded to %s with status %d".formatted(server.getAuthority(), path, response.statusCode()));
        }
        return JsonMapper.shared().readValue(response.body(), type);
    }

    /** Returns an API object; empty if it does not exist. */
    Optional<JsonNode> find(URI server, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = get(server, path);
        return response.statusCode() == 404
                ? Optional.empty()
                : Optional.of(parse(server, path, response, JsonNode.class));
    }

    private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        HttpClient client = http.known().orElseThrow(() -> new IOException(http.reason()));
        try {
            return client.send(
                    request, HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofString(), MAX_BYTES));
        } catch (IOException e) {
            throw new IOException(
                    "no response from %s: %s".formatted(request.uri().getAuthority(), Fact.describe(e)), e);
        }
    }

    @Override
    public void close() {
        http.known().ifPresent(HttpClient::shutdownNow);
    }
}
