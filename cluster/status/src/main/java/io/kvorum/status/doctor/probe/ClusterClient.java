package io.kvorum.status.doctor.probe;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.http.client.ServerResponse;
import io.kvorum.model.Bytes;
import io.kvorum.model.UrlHost;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import io.kvorum.status.doctor.facts.Fact;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The doctor's {@link ServerClient}, for any node. If its certificates are unreadable, each call reports that. Thread-safe. */
final class ClusterClient {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(8);
    /** Callers set shorter limits. */
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static final int MAX_BYTES = 32 << 20;

    private final Fact<ServerClient> client;

    private ClusterClient(Callable<SSLContext> tls) {
        this.client = Fact.gather(Duration.ofSeconds(20), () -> new ServerClient(List.of(), tls.call()));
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
            return Trust.forServers(authorities(directory), new ReloadableKeyManager(identity));
        });
    }

    /** Creates a client that presents no credentials. */
    static ClusterClient forKubelets(Path directory) {
        return new ClusterClient(() -> Trust.clientContext(authorities(directory), null));
    }

    private static List<X509Certificate> authorities(Path directory) {
        return Pem.certificates(directory.resolve("server-ca.crt"));
    }

    static URI url(String address, int port) {
        return URI.create("https://%s:%d".formatted(UrlHost.of(address), port));
    }

    static String host(URI url) {
        return Objects.requireNonNullElse(url.getHost(), "").replaceAll("[\\[\\]]", "");
    }

    ServerResponse get(URI server, String path) throws IOException {
        return send(server, ServerRequest.get(path));
    }

    ServerResponse post(URI server, String path, String json) throws IOException {
        return send(server, ServerRequest.post(path, ServerJson.TYPE, Bytes.utf8(json)));
    }

    <T> T read(URI server, String path, Class<T> type) throws IOException {
        return parse(server, path, get(server, path), type);
    }

    private static <T> T parse(URI server, String path, ServerResponse response, Class<T> type) throws IOException {
        if (response.status() != 200) {
            throw new ServerRequestFailed(
                    response.status(),
                    "%s responded to %s with ".formatted(server.getAuthority(), path),
                    "status " + response.status());
        }
        // Unlike ServerJson, this rejects a missing measurement, which would otherwise be reported as zero.
        return JsonMapper.shared().readValue(response.text(), type);
    }

    /** Returns an API object; empty if it does not exist. */
    Optional<JsonNode> find(URI server, String path) throws IOException {
        ServerResponse response = get(server, path);
        return response.status() == 404 ? Optional.empty() : Optional.of(parse(server, path, response, JsonNode.class));
    }

    private ServerResponse send(URI server, ServerRequest request) throws IOException {
        return client.known()
                .orElseThrow(() -> new IOException(client.reason(), client.failure()))
                .at(server)
                .exchange(request.within(LIMIT)
                        .connectingWithin(CONNECT_LIMIT, CONNECT_LIMIT)
                        .acceptingBytes(MAX_BYTES));
    }
}
