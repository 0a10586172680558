package io.kvorum.serverconnection.balancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoadBalancerTest {
    private static final BalancerConfig.Timeout SHORT = new BalancerConfig.Timeout(
            Duration.ofMillis(500),
            Duration.ofMillis(300),
            Duration.ofSeconds(2),
            Duration.ofMillis(20),
            Duration.ofMillis(300));

    private final List<FakeServer> servers = new ArrayList<>();
    private final List<AutoCloseable> open = new ArrayList<>();
    private FakeServer one;
    private FakeServer two;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() {
        one = server("one");
        two = server("two");
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    private FakeServer server(String name) {
        var server = new FakeServer(name);
        servers.add(server);
        open.add(server);
        return server;
    }

    @Test
    void aClientReachesTheConfiguredServer() throws IOException {
        LoadBalancer balancer = balancer(one.url());

        assertThat(ask(balancer)).isEqualTo("one");
    }

    @Test
    void thePortIsBoundAgainAfterItsSocketWasClosed() throws IOException {
        LoadBalancer balancer = balancer(one.url());

        balancer.listener().close();

        until(() -> {
            try {
                return "one".equals(ask(balancer));
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    @Test
    void deadServerCausesNoClientErrors() throws IOException {
        LoadBalancer balancer = balancer(one.url());
        balancer.servers(List.of(one.address(), two.address()));
        one.die();

        for (int i = 0; i < 20; i++) {
            assertThat(ask(balancer)).isEqualTo("two");
        }
    }

    @Test
    void aConnectionIsResetIfNoServerResponds() throws IOException {
        LoadBalancer balancer = balancer(one.url());
        one.die();

        try (var socket =
                new Socket(InetAddress.getLoopbackAddress(), balancer.listener().getLocalPort())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write("who\n".getBytes(StandardCharsets.UTF_8));

            assertThatThrownBy(() -> socket.getInputStream().read())
                    .isInstanceOf(SocketException.class)
                    .hasMessageContaining("reset");
        }
    }

    @Test
    void aServerThatAcceptsButDoesNotRespondIsSkipped() throws IOException {
        LoadBalancer balancer = balancer(one.url(), server -> true);
        balancer.servers(List.of(one.address(), two.address()));
        one.hang();

        assertThat(ask(balancer)).isEqualTo("two");
    }

    @Test
    void aSilentConnectionIsClosedAfterATimeoutAlthoughItsServerPassesItsChecks() throws IOException {
        LoadBalancer balancer = balancer(one.url(), server -> true);
        Client client = connect(balancer);
        assertThat(client.ask()).isEqualTo("one");
        assertThat(client.endsWithin(SHORT.firstAnswer().multipliedBy(2))).isFalse();

        balancer.closeSilentConnections();

        assertThat(client.endsWithin(Duration.ofSeconds(20))).isTrue();
    }

    @Test
    void aServerThatFailsItsChecksLosesItsConnectionsAtOnce() throws IOException {
        LoadBalancer balancer = balancer(one.url());
        Client client = connect(balancer);
        assertThat(client.ask()).isEqualTo("one");
        one.hang(); // Its host accepts packets, but the server no longer responds.

        assertThat(client.endsWithin(Duration.ofSeconds(2))).isTrue();
    }

    @Test
    void aServerIsOnStandbyOnlyWhileItPassesItsChecks() {
        var upstream = new Upstream(one.address(), "node", SHORT.steady(), () -> {});
        assertThat(upstream.isStandby()).isFalse();

        upstream.report(true);
        assertThat(upstream.isStandby()).isTrue();

        upstream.report(false);
        assertThat(upstream.isStandby()).isFalse();
    }

    @Test
    void aRecoveredServerGetsNewConnectionsOnceItIsStable() throws IOException {
        LoadBalancer balancer = balancer(one.url());
        balancer.servers(List.of(one.address(), two.address()));
        FakeServer preferred = ask(balancer).equals("one") ? one : two;
        FakeServer other = preferred.equals(one) ? two : one;
        until(() -> standing(balancer, other).equals("SERVING"));
        preferred.die();
        until(() -> standing(balancer, preferred).equals("FAILED"));
        assertThat(ask(balancer)).isEqualTo(other.equals(one) ? "one" : "two");

        preferred.comeBack();
        until(() -> standing(balancer, preferred).equals("RETURNING"));
        assertThat(ask(balancer)).isEqualTo(other.equals(one) ? "one" : "two");
        until(() -> standing(balancer, preferred).equals("SERVING"));
        assertThat(ask(balancer)).isEqualTo(preferred.equals(one) ? "one" : "two");
    }

    @Test
    void serverListSurvivesARestartAndTheLossOfTheConfiguredServer() throws Exception {
        LoadBalancer before = balancer(one.url());
        before.servers(List.of(one.address(), two.address()));
        before.close();
        one.die();

        assertThat(Files.readString(directory.resolve("k3s-agent-load-balancer.json")))
                .contains("\"ServerURL\"")
                .contains(one.url())
                .contains("\"" + two.address() + "\"");
        assertThat(ask(balancer(one.url()))).isEqualTo("two");
    }

    @Test
    void theConfiguredAddressIsTheLastResortIfAllListedServersAreDown() throws Exception {
        LoadBalancer before = balancer(one.url());
        before.servers(List.of(two.address(), server("three").address()));
        before.close();
        servers.stream().filter(each -> !each.equals(one)).forEach(FakeServer::die);

        assertThat(ask(balancer(one.url()))).isEqualTo("one");
    }

    @Test
    void theConfiguredAddressIsNotUsedWhileAListedServerIsHealthy() throws IOException {
        LoadBalancer balancer = balancer(one.url());
        balancer.servers(List.of(two.address()));
        until(() -> standing(balancer, one).equals("SERVING")
                && standing(balancer, two).equals("SERVING"));

        assertThat(ask(balancer)).isEqualTo("two");
    }

    @Test
    void serverListFromAnotherAddressIsNotUsedForThisCluster() throws Exception {
        LoadBalancer before = balancer("https://127.0.0.1:1");
        before.servers(List.of(two.address()));
        before.close();

        LoadBalancer balancer = balancer(one.url());

        assertThat(balancer.known()).extracting(LoadBalancer.Known::server).containsExactly(one.address());
    }

    @Test
    void aCorruptListIsIgnored() throws Exception {
        Files.writeString(directory.resolve("k3s-agent-load-balancer.json"), "{\"ServerURL\":");

        assertThat(ask(balancer(one.url()))).isEqualTo("one");
    }

    @Test
    void anEmptyListIsIgnored() throws IOException {
        LoadBalancer balancer = balancer(one.url());
        balancer.servers(List.of(two.address()));
        balancer.servers(List.of());

        assertThat(balancer.known()).extracting(LoadBalancer.Known::server).contains(two.address());
    }

    @Test
    void aServerThatLeftTheListKeepsItsConnectionsUntilItFails() throws IOException {
        LoadBalancer balancer = balancer(one.url());
        balancer.servers(List.of(two.address()));
        until(() -> standing(balancer, one).equals("SERVING")
                && standing(balancer, two).equals("SERVING"));
        Client client = connect(balancer);
        assertThat(client.ask()).isEqualTo("two");
        balancer.servers(List.of(one.address()));

        assertThat(client.ask()).isEqualTo("two");
        assertThat(ask(balancer)).isEqualTo("one");
        two.hang();
        assertThat(client.endsWithin(Duration.ofSeconds(2))).isTrue();
        until(() -> balancer.known().size() == 1);
    }

    @Test
    void aConnectionToTheJoinedServerOutlivesItsEntryInTheList() throws IOException {
        LoadBalancer balancer = balancer(one.url());
        Client client = connect(balancer);
        assertThat(client.ask()).isEqualTo("one");
        balancer.servers(List.of(one.address(), two.address()));
        balancer.servers(List.of(two.address()));

        assertThat(client.ask()).isEqualTo("one");
    }

    @Test
    void connectionsAboveTheLimitAreRejected() throws IOException {
        BalancerConfig usual = config(one.url());
        LoadBalancer balancer = started(new LoadBalancer(
                new BalancerConfig(usual.listen(), usual.file(), usual.serverUrl(), usual.spread(), 1, SHORT),
                this::isServing));
        Client first = connect(balancer);
        assertThat(first.ask()).isEqualTo("one");

        assertThat(connect(balancer).endsWithin(Duration.ofSeconds(2))).isTrue();
        assertThat(first.ask()).isEqualTo("one");
    }

    @Test
    void aPortInUseIsDetectedBeforeAnythingElseStarts() {
        LoadBalancer balancer = balancer(one.url());
        BalancerConfig taken =
                new BalancerConfig(balancer.address(), directory.resolve("other.json"), one.url(), "node", 10, SHORT);

        assertThatThrownBy(() -> new LoadBalancer(taken, this::isServing)).hasMessageContaining("--lb-server-port");
    }

    @Test
    void nodesPreferDifferentServers() {
        List<Boolean> prefersOne = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            var first = new Upstream(one.address(), "node-" + i, SHORT.steady(), () -> {});
            var second = new Upstream(two.address(), "node-" + i, SHORT.steady(), () -> {});
            prefersOne.add(Long.compareUnsigned(first.rank(), second.rank()) < 0);
        }

        assertThat(prefersOne).contains(true, false);
    }

    private LoadBalancer balancer(String url) {
        return balancer(url, this::isServing);
    }

    private LoadBalancer balancer(String url, HealthCheck check) {
        return started(new LoadBalancer(config(url), check));
    }

    private BalancerConfig config(String url) {
        return new BalancerConfig(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                directory.resolve("k3s-agent-load-balancer.json"),
                url,
                "node-a",
                100,
                SHORT);
    }

    private LoadBalancer started(LoadBalancer balancer) {
        open.add(balancer);
        balancer.start();
        return balancer;
    }

    private boolean isServing(ServerAddress address) {
        return servers.stream().anyMatch(each -> each.isServing(address));
    }

    private static String standing(LoadBalancer balancer, FakeServer server) {
        return balancer.known().stream()
                .filter(each -> each.server().equals(server.address()))
                .map(LoadBalancer.Known::standing)
                .findFirst()
                .orElse("");
    }

    private static void until(BooleanSupplier condition) {
        long end = System.nanoTime() + Duration.ofSeconds(5).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("time is up").isLessThan(end);
            LockSupport.parkNanos(1_000_000);
        }
    }

    private Client connect(LoadBalancer balancer) throws IOException {
        var client = new Client(
                new Socket(balancer.address().getAddress(), balancer.address().getPort()));
        open.add(client);
        return client;
    }

    private String ask(LoadBalancer balancer) throws IOException {
        try (Client client = new Client(
                new Socket(balancer.address().getAddress(), balancer.address().getPort()))) {
            return client.ask();
        }
    }

    private record Client(Socket socket) implements AutoCloseable {
        String ask() throws IOException {
            socket.setSoTimeout(5000);
            socket.getOutputStream().write("who?".getBytes(StandardCharsets.UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        }

        boolean endsWithin(Duration limit) throws IOException {
            socket.setSoTimeout((int) limit.toMillis());
            try {
                return socket.getInputStream().read() < 0;
            } catch (java.net.SocketTimeoutException stillThere) {
                return false;
            } catch (IOException broken) {
                return true;
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
