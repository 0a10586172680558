package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.host.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HealthChecksTest {
    @Test
    void loadBalancersLearnWhetherThisNodeHasBackends() throws Exception {
        int port = FreePorts.port();
        try (var checks = new HealthChecks("127.0.0.1");
                var client = HttpClient.newHttpClient()) {
            checks.serve(one(port, 2));
            assertThat(ask(client, port).statusCode()).isEqualTo(200);
            assertThat(ask(client, port).body())
                    .contains("\"localEndpoints\":2")
                    .contains("\"name\":\"web\"");

            checks.serve(one(port, 0));
            assertThat(ask(client, port).statusCode()).isEqualTo(503);

            checks.serve(Collections.emptySortedMap());
            assertThatThrownBy(() -> ask(client, port)).isInstanceOf(ConnectException.class);
        }
    }

    @Test
    void endlessRequestLineClosesOnlyThatConnection() throws Exception {
        int port = FreePorts.port();
        try (var checks = new HealthChecks("127.0.0.1");
                var client = HttpClient.newHttpClient()) {
            checks.serve(one(port, 1));
            try (var socket = new Socket("127.0.0.1", port)) {
                byte[] megabyte = "x".repeat(1 << 20).getBytes(StandardCharsets.US_ASCII);

                assertThatThrownBy(() -> {
                            for (int i = 0; i < 64; i++) {
                                socket.getOutputStream().write(megabyte);
                            }
                        })
                        .isInstanceOf(SocketException.class);
            }
            assertThat(ask(client, port).statusCode()).isEqualTo(200);
        }
    }

    private static SortedMap<Integer, HealthCheck> one(int port, int endpoints) {
        SortedMap<Integer, HealthCheck> checks = new TreeMap<>();
        checks.put(port, new HealthCheck("shop", "web", endpoints));
        return checks;
    }

    private static HttpResponse<String> ask(HttpClient client, int port) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/"))
                .timeout(Duration.ofSeconds(5))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
