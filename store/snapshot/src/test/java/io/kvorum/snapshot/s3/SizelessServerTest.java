package io.kvorum.snapshot.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an S3 server, or a proxy in front of it, whose responses have no {@code Content-Length}. */
class SizelessServerTest {
    private static final SnapshotName NAME = new SnapshotName("on-demand-h1-1770000000");

    @TempDir
    private Path directory;

    private final Map<String, byte[]> objects = new ConcurrentHashMap<>();
    private HttpServer server;
    private S3Bucket bucket;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        bucket = new S3Bucket(new S3Settings(
                new S3Settings.Place("backups", "us-east-1", ""),
                new S3Settings.Connection(
                        "127.0.0.1:" + server.getAddress().getPort(),
                        S3Settings.Lookup.PATH,
                        true,
                        false,
                        "",
                        ProxyRules.NONE),
                Optional.of(new S3Settings.Credentials("key", "secret", "")),
                Duration.ofSeconds(10)));
    }

    @AfterEach
    void stop() {
        bucket.close();
        server.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            byte[] sent = exchange.getRequestBody().readAllBytes();
            switch (exchange.getRequestMethod()) {
                case "PUT" -> {
                    objects.put(path, sent);
                    exchange.sendResponseHeaders(200, -1);
                }
                case "HEAD" -> exchange.sendResponseHeaders(200, -1);
                default -> {
                    byte[] content = objects.get(path);
                    // zero means chunks
                    exchange.sendResponseHeaders(content == null ? 404 : 200, content == null ? -1 : 0);
                    if (content != null) {
                        exchange.getResponseBody().write(content);
                    }
                }
            }
        }
    }

    @Test
    void snapshotIsReadBackWhenTheServerReportsNoSize() throws IOException {
        Path file = Files.writeString(directory.resolve("sent"), "a snapshot");
        var saved = new SavedSnapshot(NAME, file, Files.size(file), Instant.EPOCH, Optional.empty());

        bucket.upload(saved, done -> {});
        bucket.download(NAME, directory.resolve("back"));

        assertThat(directory.resolve("back")).hasSameBinaryContentAs(file);
    }

    @Test
    void alteredContentIsDetectedEvenWithoutASize() throws IOException {
        Path file = Files.writeString(directory.resolve("sent"), "a snapshot");
        var saved = new SavedSnapshot(NAME, file, Files.size(file), Instant.EPOCH, Optional.empty());
        server.removeContext("/");
        server.createContext("/", exchange -> {
            answer(exchange);
            objects.replaceAll((path, content) -> new byte[] {1});
        });

        assertThatThrownBy(() -> bucket.upload(saved, done -> {}))
                .isInstanceOf(BucketFailure.class)
                .hasMessageContaining("differs from the uploaded file");
    }
}
