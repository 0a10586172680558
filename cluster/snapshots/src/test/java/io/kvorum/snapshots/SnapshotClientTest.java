package io.kvorum.snapshots;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.kvorum.pki.CertificateAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class SnapshotClientTest {
    @TempDir
    private Path directory;

    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        CertificateAuthority.openOrCreate(
                directory.resolve("server/tls"), "server-ca", "k3s-server-ca", InstantSource.system());
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void errorReportsThatTheTokenBelongsToAnotherCluster() {
        answer(401, "{\"kind\":\"Status\",\"message\":\"not authorized\"}");

        assertThatThrownBy(this::ask)
                .isInstanceOf(SnapshotOperationFailed.class)
                .hasMessageContaining("the server rejected the token (status 401)");
    }

    @Test
    void anErrorKeepsTheServersMessage() {
        answer(400, "{\"kind\":\"Status\",\"message\":\"there is no snapshot a\"}");

        assertThatThrownBy(this::ask)
                .isInstanceOf(SnapshotOperationFailed.class)
                .hasMessage("there is no snapshot a");
    }

    private void answer(int status, String text) {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }

    private void ask() {
        URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        SnapshotClient.of(directory, address, "another")
                .ask(JsonMapper.shared().createObjectNode().put("operation", "list"), JsonNode.class, (_, _) -> {});
    }
}
