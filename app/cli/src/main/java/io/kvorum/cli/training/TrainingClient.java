package io.kvorum.cli.training;

import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/** One HTTP/2 connection to the API server, with a client certificate or a token. Thread-safe. */
final class TrainingClient implements AutoCloseable {
    static final String JSON = "application/json";
    static final String PROTOBUF = "application/vnd.kubernetes.protobuf";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final URI server;
    private final String token;
    private final HttpClient http;
    private final LongAdder rejected;

    /**
     * @param token empty to use the admin certificate
     * @param rejected counts unsuccessful responses
     */
    TrainingClient(URI server, Path tlsDirectory, String token, LongAdder rejected) {
        this.server = server;
        this.token = token;
        this.rejected = rejected;
        Identity admin = new Identity(
                Pem.privateKey(tlsDirectory.resolve("client-admin.key")),
                Pem.certificates(tlsDirectory.resolve("client-admin.crt")));
        this.http = HttpClient.newBuilder()
                .sslContext(Trust.clientContext(
                        Pem.certificates(tlsDirectory.resolve("server-ca.crt")),
                        token.isEmpty() ? new ReloadableKeyManager(admin) : null))
                .executor(Runnable::run)
                .build();
    }

    byte[] get(String path, String accept) throws IOException, InterruptedException {
        return send("GET", path, accept, accept, new byte[0]);
    }

    /** @param body JSON written with single quotes instead of double quotes */
    byte[] create(String path, String body) throws IOException, InterruptedException {
        return send("POST", path, JSON, JSON, json(body));
    }

    /** Converts the object to protobuf with a server-side dry run, then creates it from the result. */
    void createAsProtobuf(String path, String body) throws IOException, InterruptedException {
        send("POST", path, PROTOBUF, PROTOBUF, send("POST", path + "?dryRun=All", JSON, PROTOBUF, json(body)));
    }

    /** @param type such as {@code merge-patch+json} */
    void patch(String path, String type, String body, String accept) throws IOException, InterruptedException {
        send("PATCH", path, "application/" + type, accept, json(body));
    }

    void delete(String path) throws IOException, InterruptedException {
        send("DELETE", path, JSON, JSON, new byte[0]);
    }

    byte[] send(String method, String path, String contentType, String accept, byte[] body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = request(path, accept);
        if (body.length > 0) {
            request.header("Content-Type", contentType);
        }
        request.method(
                method,
                body.length == 0 ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofByteArray(body));
        HttpResponse<byte[]> response = http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        if (response.statusCode() / 100 != 2) {
            rejected.increment();
        }
        return response.body();
    }

    /** Starts a watch and discards its events until this client is closed. */
    void watch(String path, String query, String accept) {
        var _ = http.sendAsync(
                request(path + "?watch=true&" + query, accept).build(), HttpResponse.BodyHandlers.discarding());
    }

    private HttpRequest.Builder request(String path, String accept) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(server.resolve(path)).timeout(TIMEOUT).header("Accept", accept);
        return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
    }

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
