package io.kvorum.membership.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.files.Directories;
import io.kvorum.http.client.ServerClient;
import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an agent that has joined one cluster, and meets another one. */
@Timeout(60)
class ClusterChangeTest {
    private static final String STRONG = "0123456789abcdef0123456789abcdef";
    private static final ServerToken SHORT = ServerToken.parse(STRONG);

    private final CountDownLatch closing = new CountDownLatch(1);
    private final List<FakeSupervisor> servers = new ArrayList<>();
    private FakeSupervisor first;
    private int departures;

    @TempDir
    private Path directory;

    @BeforeEach
    void join() throws InterruptedException {
        first = server("first", 0, STRONG);
        start(first.url(), SHORT);
    }

    @AfterEach
    void stop() {
        servers.forEach(FakeSupervisor::close);
    }

    private FakeSupervisor server(String cluster, int port, String password) {
        var server = new FakeSupervisor(directory.resolve(cluster), InstantSource.system(), port);
        server.rotateToken(password);
        servers.add(server);
        return server;
    }

    private FakeSupervisor reinstall(String password) {
        int port = first.url().getPort();
        servers.remove(first);
        first.close();
        return server("second", port, password);
    }

    private JoiningNode node(URI server) {
        return new JoiningNode(
                "a", List.of("10.0.0.7"), server, directory.resolve("agent"), directory.resolve("password"));
    }

    private NodeCredentials start(URI server, ServerToken token) throws InterruptedException {
        List<X509Certificate> authorities = new ServerCaDiscovery(
                        node(server), NodeHistory.ofAgent(directory), token, closing)
                .find(() -> departures++);
        var bootstrap = new NodeBootstrap(node(server), token, authorities, server, InstantSource.system(), closing);
        NodeCredentials credentials = bootstrap.credentials();
        bootstrap.settings(credentials);
        return credentials;
    }

    private Path knowServers(URI configured, URI... known) throws IOException {
        String addresses =
                Stream.of(known).map(url -> '"' + url.getAuthority() + '"').collect(Collectors.joining(","));
        return Files.writeString(
                node(configured).serverList(),
                "{\"ServerURL\":\"%s\",\"ServerAddresses\":[%s]}".formatted(configured, addresses));
    }

    private static void assertMemberOf(FakeSupervisor server, NodeCredentials credentials) {
        assertThat(credentials.serverAuthorities()).isEqualTo(server.serverCa().chain());
        assertThat(credentials.clientAuthorities()).isEqualTo(server.clientCa().chain());
        assertThat(credentials.kubelet().identity().chain())
                .contains(server.clientCa().certificate());
        assertThat(credentials.kubeProxy().identity().chain())
                .contains(server.clientCa().certificate());
    }

    private void assertStillInFirstCluster() {
        assertThat(departures).isZero();
        assertThat(Pem.certificates(directory.resolve("agent/server-ca.crt")))
                .isEqualTo(first.serverCa().chain());
        assertThat(Pem.certificates(directory.resolve("agent/client-kubelet.crt")))
                .contains(first.clientCa().certificate());
    }

    @Test
    void aSecureTokenJoinsAReinstalledServerAndForgetsTheKnownServers() throws Exception {
        Path known = knowServers(first.url(), first.url());
        String password = Files.readString(directory.resolve("password"));
        FakeSupervisor second = reinstall("weak");

        assertMemberOf(second, start(second.url(), second.token()));
        start(second.url(), second.token());

        assertThat(departures).isOne();
        assertThat(known).doesNotExist();
        assertThat(directory.resolve("password")).hasContent(password);
    }

    @Test
    void aNewAddressIsJoinedWhileThePreviousServersRun() throws Exception {
        knowServers(first.url(), first.url());
        FakeSupervisor second = server("second", 0, STRONG);

        assertMemberOf(second, start(second.url(), SHORT));
        assertMemberOf(first, start(first.url(), first.token()));
    }

    @Test
    void aRejectedTokenChangesNothing() {
        FakeSupervisor second = reinstall("weak");
        var wrong = new ServerToken(second.token().caHash(), "server", "guess");

        assertThatThrownBy(() -> start(second.url(), wrong)).hasMessageContaining("401");
        assertStillInFirstCluster();
    }

    @Test
    void theSameShortTokenJoinsAReinstalledServerThatProvesIt() throws Exception {
        knowServers(first.url(), first.url());
        FakeSupervisor second = reinstall(STRONG);

        assertMemberOf(second, start(second.url(), SHORT));
    }

    @Test
    void aHostThatOnlyRespondsAtTheAddressGetsNoToken() throws Exception {
        FakeSupervisor second = reinstall("f" + STRONG);

        start(second.url(), SHORT);

        assertStillInFirstCluster();
        assertThat(second.asked()).isEmpty();
    }

    @Test
    void aDeletedCaDoesNotReplaceTheProof() throws IOException {
        FakeSupervisor second = reinstall("f" + STRONG);
        Files.delete(directory.resolve("agent/server-ca.crt"));

        assertThatThrownBy(() -> start(second.url(), SHORT)).hasMessageContaining("its server token is not");
        assertThat(departures).isZero();
    }

    @Test
    void aNewShortTokenThatCannotBeProvedStopsTheStartWithTheRemedy() {
        FakeSupervisor second = reinstall("weak");

        assertThatThrownBy(() -> start(second.url(), ServerToken.parse("weak")))
                .isInstanceOf(JoinRejected.class)
                .hasMessageContainingAll("belongs to another cluster", "full token", "k3s-agent-uninstall.sh");
        assertStillInFirstCluster();
        assertThat(second.asked()).isEmpty();
    }

    @Test
    void aMistypedAddressCanBeCorrectedBeforeTheFirstJoin() throws Exception {
        Directories.delete(directory.resolve("agent"));
        ServerToken weak = ServerToken.parse("weak");
        assertThatThrownBy(() -> start(first.url(), weak)).hasMessageContaining("401");
        FakeSupervisor second = server("second", 0, "weak");

        assertMemberOf(second, start(second.url(), weak));
    }

    @Test
    void oneReinstalledServerDoesNotTakeTheAgentsOfTheOthers() throws Exception {
        FakeSupervisor peer = server("first", 0, STRONG);
        knowServers(first.url(), first.url(), peer.url());
        FakeSupervisor second = reinstall(STRONG);

        start(second.url(), SHORT);
        assertStillInFirstCluster();

        servers.remove(peer);
        peer.close();
        start(second.url(), SHORT);
        assertStillInFirstCluster();
    }

    @Test
    void aRotatedCaIsNotAnotherCluster() throws Exception {
        var successor = first.serverCa().successor("k3s-server-ca");
        Path rotated = Files.createDirectories(directory.resolve("second"));
        for (String file : List.of("client-ca.crt", "client-ca.key", "server-ca.key")) {
            Files.copy(directory.resolve("first").resolve(file), rotated.resolve(file));
        }
        Files.writeString(rotated.resolve("server-ca.crt"), successor.certificatesPem());
        Files.writeString(rotated.resolve("server-ca.key"), successor.keyPem());
        FakeSupervisor second = reinstall(STRONG);

        start(second.url(), SHORT);
        assertStillInFirstCluster();
        assertMemberOf(second, start(second.url(), second.token()));
        assertThat(departures).isZero();
    }

    @Test
    void aChangeThatAPowerLossInterruptedIsRepeated() throws Exception {
        FakeSupervisor second = reinstall(STRONG);
        var discovery =
                new ServerCaDiscovery(node(second.url()), NodeHistory.ofAgent(directory), second.token(), closing);
        assertThatThrownBy(() -> discovery.find(() -> {
                    throw new InterruptedException("power loss");
                }))
                .hasMessage("power loss");
        assertStillInFirstCluster();
        for (String file : List.of("client-ca.crt", "client-kubelet.crt", "client-kubelet.key")) {
            Files.delete(directory.resolve("agent").resolve(file));
        }

        assertMemberOf(second, start(second.url(), second.token()));
        assertThat(departures).isOne();
    }

    @Test
    void credentialsThatDoNotMatchTheStoredCaAreReplaced() throws Exception {
        FakeSupervisor second = reinstall("weak");
        CertificateFile.write(
                directory.resolve("agent/server-ca.crt"),
                Pem.encode(second.serverCa().chain()));

        assertMemberOf(second, start(second.url(), second.token()));
    }

    @Test
    void aRunningNodeRestartsOnlyForAServerThatProvesItsShortToken() {
        List<X509Certificate> authorities = first.serverCa().chain();
        var own = new ServerClient(first.url(), Trust.forServers(authorities, null));
        JoiningNode node = node(first.url());
        ServerToken secure = first.token();
        List<String> restarts = new ArrayList<>();

        new ForeignServer(node, SHORT).check(own, authorities, restarts::add);
        reinstall(STRONG);
        new ForeignServer(node, secure).check(own, authorities, restarts::add);
        assertThat(restarts).isEmpty();

        new ForeignServer(node, SHORT).check(own, authorities, restarts::add);
        assertThat(restarts).hasSize(1);
    }
}
