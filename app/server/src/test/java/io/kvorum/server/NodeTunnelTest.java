package io.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.pki.ClusterCaTrustManager;
import io.kvorum.pki.Identity;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.Trust;
import io.kvorum.pki.revocation.RevokedNodes;
import io.kvorum.serverconnection.balancer.ServerAddress;
import io.kvorum.serverconnection.tunnel.ServerTunnels;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.ClusterSettings;
import io.kvorum.supervisor.JoinTokens;
import io.kvorum.supervisor.NodeTunnels;
import io.kvorum.supervisor.ServingNames;
import io.kvorum.supervisor.Supervisor;
import io.kvorum.supervisor.SupervisorParts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connects a server's supervisor and an agent's tunnel client over TLS on loopback. */
@Timeout(60)
class NodeTunnelTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    private final NodeTunnels ofServer = new NodeTunnels(new Random(1));
    private ServerCertificates certificates;
    private HttpsServer listener;
    private ServerSocket kubelet;

    @BeforeEach
    void start() throws IOException {
        certificates = ServerCertificates.open(directory.resolve("tls"), InstantSource.system());
        var keys = new ReloadableKeyManager(certificates.apiServing(
                new ServerCertificates.Names("h1", List.of("kubernetes.default"), List.of(), "kvorum://member/1")));
        listener = new HttpsServer(
                HttpConfig.listeningOn(new InetSocketAddress("127.0.0.1", 0)),
                new Tls(keys, Trust.in(certificates.clientAuthorities()), ClientCertificates.WANTED),
                supervisor());
        listener.start();
        kubelet = new ServerSocket();
        kubelet.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        Thread.ofVirtual().start(this::answerAsKubelet);
    }

    @AfterEach
    void stop() throws IOException {
        ofServer.close();
        listener.close();
        kubelet.close();
    }

    private Supervisor supervisor() {
        return new Supervisor(
                new SupervisorParts(
                        directory,
                        certificates,
                        new JoinTokens(() -> "secret", () -> "agents"),
                        new ClusterApi(
                                exchange -> exchange.respond(404, "text/plain", new byte[0]),
                                certificates.supervisor()),
                        new ClusterSettings(
                                List.of("10.42.0.0/16"),
                                List.of("10.43.0.0/16"),
                                List.of("10.43.0.10"),
                                "cluster.local",
                                "vxlan",
                                true,
                                true,
                                false,
                                new TreeMap<>()),
                        () -> true,
                        ServingNames.fixed(List.of()),
                        ofServer,
                        new RevokedNodes(),
                        (_, _, _) -> true),
                List.of(),
                exchange -> exchange.respond(404, "text/plain", new byte[0]),
                InstantSource.system());
    }

    private void answerAsKubelet() {
        while (!kubelet.isClosed()) {
            try (Socket caller = kubelet.accept()) {
                caller.getInputStream().readNBytes(5);
                caller.getOutputStream().write("a log".getBytes(StandardCharsets.UTF_8));
            } catch (IOException ended) {
                // the test is over
            }
        }
    }

    private ServerAddress server() {
        return new ServerAddress("127.0.0.1", listener.addresses().getFirst().getPort());
    }

    private ServerTunnels agent(Identity identity, ServerAddress configured) {
        var agent = new ServerTunnels(
                Trust.clientContext(
                        new ClusterCaTrustManager(certificates.serverAuthorities()),
                        new ReloadableKeyManager(identity)),
                (InetSocketAddress) kubelet.getLocalSocketAddress(),
                new Random(2));
        agent.servers(List.of(configured));
        return agent;
    }

    private Identity node(String name) {
        return certificates.clientCa().issue(LeafProfile.client("system:node:" + name, "system:nodes"));
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + SOON.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(end);
            LockSupport.parkNanos(10_000_000);
        }
    }

    private String requestThroughListener(String node) throws IOException {
        try (Socket caller = new Socket()) {
            caller.connect(
                    new InetSocketAddress("127.0.0.1", ofServer.listener(node).orElseThrow()));
            caller.getOutputStream().write("hello".getBytes(StandardCharsets.UTF_8));
            return new String(caller.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aServerReachesTheKubeletOfANodeThatOpenedItsTunnel() throws IOException {
        assertThat(ofServer.listener("n1")).isEmpty();

        try (ServerTunnels agent = agent(node("n1"), server())) {
            assertThat(agent).isNotNull();
            await(() -> ofServer.listener("n1").isPresent());

            for (int time = 0; time < 20; time++) {
                assertThat(requestThroughListener("n1")).isEqualTo("a log");
            }
            assertThat(ofServer.listener("n2")).isEmpty();
        }

        await(() -> ofServer.listener("n1").isEmpty());
    }

    @Test
    void closedTunnelIsReopened() throws IOException {
        try (ServerTunnels agent = agent(node("n1"), new ServerAddress("127.0.0.1", 2))) {
            agent.servers(List.of(server()));
            await(() -> ofServer.listener("n1").isPresent());
            int before = ofServer.listener("n1").orElseThrow();

            agent.servers(List.of(new ServerAddress("127.0.0.1", 1)));
            await(() -> ofServer.listener("n1").isEmpty());
            agent.servers(List.of(server()));

            await(() -> ofServer.listener("n1").isPresent());
            assertThat(requestThroughListener("n1")).isEqualTo("a log");
            assertThat(before).isPositive();
        }
    }

    @Test
    void theConfiguredAddressKeepsItsTunnelWhileNoListedServerIsReachable() throws IOException {
        try (ServerTunnels agent = agent(node("n1"), server())) {
            agent.servers(List.of(new ServerAddress("127.0.0.1", 1)));
            await(() -> ofServer.listener("n1").isPresent());
            assertThat(requestThroughListener("n1")).isEqualTo("a log");
        }
    }

    @Test
    void onlyNodesCanOpenATunnel() throws Exception {
        Identity admin = certificates.clientCa().issue(LeafProfile.client("admin", "system:masters"));
        try (Socket socket = Trust.clientContext(
                        new ClusterCaTrustManager(certificates.serverAuthorities()), new ReloadableKeyManager(admin))
                .getSocketFactory()
                .createSocket("127.0.0.1", listener.addresses().getFirst().getPort())) {
            socket.getOutputStream().write("""
                            GET /v1-k3s/connect HTTP/1.1\r
                            Host: h1\r
                            Connection: close, Upgrade\r
                            Upgrade: websocket\r
                            Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
                            \r
                            """.getBytes(StandardCharsets.UTF_8));

            assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8))
                    .isEqualTo("HTTP/1.1 403");
        }
    }
}
