package io.kvorum.server.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.http.Endpoint;
import io.kvorum.model.TlsRules;
import io.kvorum.model.host.FreePorts;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.server.config.ComponentArguments;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetricsListenersTest {
    @Test
    void defaultAddressIsLoopback() {
        assertThat(address(Map.of())).contains(new InetSocketAddress("127.0.0.1", 10259));
    }

    @Test
    void argumentsSetAddressAndPort() {
        assertThat(address(Map.of("bind-address", "::", "secure-port", "11259")))
                .contains(new InetSocketAddress("::", 11259));
    }

    @Test
    void portZeroDisablesTheListener() {
        assertThat(address(Map.of("secure-port", "0"))).isEmpty();
    }

    @Test
    void invalidArgumentsAreRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> address(Map.of("bind-address", "localhost")))
                .withMessageContaining("bind-address");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> address(Map.of("secure-port", "65536")))
                .withMessageContaining("secure-port");
    }

    @Test
    void listenerServesHealthAndForwardsOnlyMetricsWhileAnotherPortIsInUse(@TempDir Path directory) throws Exception {
        InstantSource clock = InstantSource.system();
        var certificates = ServerCertificates.open(directory, clock);
        Endpoint api = exchange ->
                exchange.respond(exchange.peerCertificates().isEmpty() ? 401 : 202, "text/plain", new byte[0]);
        Function<TlsRules, ComponentHttpsServer> server = rules ->
                new ComponentHttpsServer(new ComponentEndpoint(api), certificates, List.of("node"), rules, clock);
        var tls = Trust.clientContext(certificates.serverAuthorities(), new ReloadableKeyManager(certificates.admin()));
        try (ServerSocket taken = loopbackSocket()) {
            int free = FreePorts.port();
            try (var listeners = new MetricsListeners(
                            List.of(onPort(taken.getLocalPort()), onPort(free)), TlsRules.STANDARD, server);
                    HttpClient http = HttpClient.newBuilder().sslContext(tls).build()) {
                listeners.start();

                assertThat(status(http, free, "/healthz")).isEqualTo(200);
                assertThat(status(http, free, "/metrics")).isEqualTo(202);
                assertThat(status(http, free, "/metrics/slis")).isEqualTo(202);
                assertThat(status(http, free, "/api/v1/pods")).isEqualTo(404);
                try (var socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", free)) {
                    socket.setEnabledProtocols(new String[] {"TLSv1.2"});
                    assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
                }
            }
        }
    }

    private static MetricsListeners.Settings onPort(int port) {
        return new MetricsListeners.Settings(
                "--kube-scheduler-arg",
                Map.of("tls-min-version", "VersionTLS13"),
                ComponentArguments.SCHEDULER_PORT.withDefault(port));
    }

    private static ServerSocket loopbackSocket() throws IOException {
        return new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    }

    private static int status(HttpClient http, int port, String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                .timeout(Duration.ofMinutes(1));
        return http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static Optional<InetSocketAddress> address(Map<String, String> arguments) {
        return new MetricsListeners.Settings("--kube-scheduler-arg", arguments, ComponentArguments.SCHEDULER_PORT)
                .address();
    }
}
