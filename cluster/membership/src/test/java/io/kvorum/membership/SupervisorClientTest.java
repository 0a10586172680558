package io.kvorum.membership;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.pki.InsecureTrustManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SupervisorClientTest {
    private ServerSocket server;
    private SupervisorClient client;

    @BeforeEach
    void start() throws IOException {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        client = new SupervisorClient(
                List.of(URI.create("https://" + authority())), Map.of(), new InsecureTrustManager(), null);
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    @Test
    void aServerThatDropsTheConnectionIsNamedInTheError() {
        Thread.ofVirtual().start(this::hangUp);

        assertThatThrownBy(() -> client.get("/ping", Map.of()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no response from " + authority());
    }

    @Test
    void aServerThatTimesOutIsNamedInTheError() {
        assertThatThrownBy(() -> client.post("/db/join", Map.of(), new byte[0], Duration.ofMillis(200)))
                .isInstanceOf(HttpTimeoutException.class)
                .hasMessageContaining("no response from " + authority());
    }

    private String authority() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private void hangUp() {
        try {
            while (true) {
                server.accept().close();
            }
        } catch (IOException e) {
            // the test has finished
        }
    }
}
