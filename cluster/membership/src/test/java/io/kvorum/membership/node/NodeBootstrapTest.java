package io.kvorum.membership.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.pki.Identity;
import io.kvorum.pki.ServerToken;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class NodeBootstrapTest {
    private static final URI NOBODY = URI.create("https://127.0.0.1:1");

    private final CountDownLatch closing = new CountDownLatch(1);
    private volatile Instant now = InstantSource.system().instant();
    private final InstantSource clock = () -> now;
    private FakeSupervisor server;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() {
        server = new FakeSupervisor(directory.resolve("server"), clock);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aNodeGetsItsCertificatesAndTheClustersSettings() throws Exception {
        NodeCredentials credentials = enrolment(server.token()).credentials();

        assertThat(name(credentials.kubelet().identity()))
                .contains("CN=system:node:a")
                .contains("O=system:nodes");
        assertThat(name(credentials.kubeProxy().identity())).contains("CN=system:kube-proxy");
        assertThat(names(credentials.kubeletServing().identity())).contains("10.0.0.7");
        assertThat(enrolment(server.token()).settings(credentials))
                .isEqualTo(new ClusterSettings(
                        List.of("10.42.0.0/16"),
                        List.of("10.43.0.0/16"),
                        List.of("10.43.0.10"),
                        "cluster.local",
                        "host-gw",
                        false,
                        false,
                        true,
                        true,
                        true,
                        true,
                        false,
                        false,
                        false));
    }

    @Test
    void aNodeUsesK3sFilesAndGeneratesItsOwnKeys() throws Exception {
        enrolment(server.token()).credentials();

        for (String leaf : List.of("client-kubelet", "client-kube-proxy", "client-k3s-controller", "serving-kubelet")) {
            assertThat(directory.resolve("agent").resolve(leaf + ".crt")).exists();
            assertThat(mode(directory.resolve("agent").resolve(leaf + ".key"))).isEqualTo("rw-------");
        }
        assertThat(directory.resolve("agent/client-ca.crt")).exists();
        assertThat(mode(directory.resolve("password"))).isEqualTo("rw-------");
        assertThat(Files.readString(directory.resolve("password")).strip()).matches("[0-9a-f]{32}");
    }

    @Test
    void aJoinedNodeStartsFromItsDiskWhileNoServerResponds() throws Exception {
        NodeBootstrap first = enrolment(server.token());
        NodeCredentials before = first.credentials();
        first.settings(before);
        List<X509Certificate> authorities = server.serverCa().chain();
        var restarted = new NodeBootstrap(node("10.0.0.7"), server.token(), authorities, NOBODY, clock, closing);
        server.close();

        NodeCredentials after = restarted.credentials();

        assertThat(after.kubelet().identity().certificate())
                .isEqualTo(before.kubelet().identity().certificate());
        assertThat(restarted.settings(after).clusterCidrs()).containsExactly("10.42.0.0/16");
    }

    @Test
    void caFilesEmptiedByAPowerFailureAreFetchedAgain() throws Exception {
        enrolment(server.token()).credentials();
        var authority =
                new ServerCaDiscovery(node("10.0.0.7"), NodeHistory.ofAgent(directory), server.token(), closing);
        authority.find(() -> {});
        Files.delete(directory.resolve("agent/client-ca.crt.backup"));
        Files.delete(directory.resolve("agent/server-ca.crt.backup"));
        Files.writeString(directory.resolve("agent/client-ca.crt"), "");
        Files.writeString(directory.resolve("agent/server-ca.crt"), "-----BEGIN CERTIFICATE-----\n");

        assertThat(authority.find(() -> {})).isEqualTo(server.serverCa().chain());
        assertThat(enrolment(server.token()).credentials().clientAuthorities()).isNotEmpty();
        assertThat(directory.resolve("agent/client-ca.crt")).isNotEmptyFile();
    }

    @Test
    void aServerThatIsNotReadyIsRetried() throws Exception {
        server.reject(1);

        assertThat(name(enrolment(server.token()).credentials().kubelet().identity()))
                .contains("system:node:a");
        assertThat(server.asked()).startsWith("token /v1-k3s/client-ca.crt", "token /v1-k3s/client-ca.crt");
    }

    @Test
    void aWrongTokenIsRejectedWithoutRetry() {
        ServerToken wrong = new ServerToken(server.token().caHash(), "server", "guess");

        assertThatThrownBy(() -> enrolment(wrong).credentials())
                .isInstanceOf(JoinRejected.class)
                .hasMessageContaining("401")
                .hasMessageContaining("the token is not this cluster's");
    }

    @Test
    void theLocalLoadBalancerIsTriedWhenTheGivenServerIsDown() throws Exception {
        JoiningNode node = new JoiningNode(
                "a", List.of("10.0.0.7"), NOBODY, directory.resolve("agent"), directory.resolve("password"));
        var enrolment =
                new NodeBootstrap(node, server.token(), server.serverCa().chain(), server.url(), clock, closing);

        assertThat(name(enrolment.credentials().kubelet().identity())).contains("system:node:a");
    }

    @Test
    void certificatesAreRenewedInTheirLastFourMonthsWithoutTheToken() throws Exception {
        NodeBootstrap enrolment = enrolment(server.token());
        NodeCredentials credentials = enrolment.credentials();
        assertThat(enrolment.renew(credentials)).isZero();
        Instant firstEnd = end(credentials.kubelet().identity());
        server.rotateToken("another");
        server.asked();

        now = firstEnd.minus(Duration.ofDays(100));

        assertThat(enrolment.renew(credentials)).isEqualTo(4);
        assertThat(end(credentials.kubelet().identity())).isAfter(firstEnd);
        assertThat(server.asked()).hasSize(4).allMatch(each -> each.startsWith("certificate "));
        assertThat(enrolment(server.token()).credentials().kubelet().identity().certificate())
                .isEqualTo(credentials.kubelet().identity().certificate());
    }

    @Test
    void aNodeWithExpiredCertificatesAuthenticatesWithItsToken() throws Exception {
        NodeCredentials credentials = enrolment(server.token()).credentials();
        now = end(credentials.kubelet().identity()).plus(Duration.ofDays(30));

        NodeCredentials later = enrolment(server.token()).credentials();

        assertThat(end(later.kubelet().identity())).isAfter(now);
    }

    @Test
    void aNodeWithANewAddressRenewsOnlyItsServingCertificate() throws Exception {
        NodeCredentials before = enrolment(server.token()).credentials();

        NodeCredentials after = new NodeBootstrap(
                        node("10.0.0.8"), server.token(), server.serverCa().chain(), NOBODY, clock, closing)
                .credentials();

        assertThat(names(after.kubeletServing().identity())).contains("10.0.0.8");
        assertThat(after.kubelet().identity().certificate())
                .isEqualTo(before.kubelet().identity().certificate());
    }

    /** Simulates a change of --flannel-iface on a node that joined with a one-day token. */
    @Test
    void aNodeWithANewAddressNeedsNoValidToken() throws Exception {
        ServerToken former = server.token();
        enrolment(former).credentials();
        server.rotateToken("another");

        NodeCredentials after = new NodeBootstrap(
                        node("10.0.0.8"), former, server.serverCa().chain(), NOBODY, clock, closing)
                .credentials();

        assertThat(names(after.kubeletServing().identity())).contains("10.0.0.8");
    }

    @Test
    void theCaIsTrustedOnlyIfItMatchesTheTokensHash() throws Exception {
        assertThat(new ServerCaDiscovery(node("10.0.0.7"), NodeHistory.ofAgent(directory), server.token(), closing)
                        .find(() -> {}))
                .isEqualTo(server.serverCa().chain());

        ServerToken other = new ServerToken("0".repeat(64), "server", "secret");
        assertThatThrownBy(() -> new ServerCaDiscovery(node("10.0.0.7"), NodeHistory.ofAgent(directory), other, closing)
                        .find(() -> {}))
                .isInstanceOf(JoinRejected.class)
                .hasMessageContaining("does not belong to the token's cluster");
    }

    @Test
    void aCachedCaNeedsNoServer() throws Exception {
        var authority =
                new ServerCaDiscovery(node("10.0.0.7"), NodeHistory.ofAgent(directory), server.token(), closing);
        List<X509Certificate> authorities = authority.find(() -> {});
        server.close();

        assertThat(authority.find(() -> {})).isEqualTo(authorities);
    }

    @Test
    void aNodeCanBeStoppedWhileItWaitsForServers() {
        var authority =
                new ServerCaDiscovery(node("10.0.0.7"), NodeHistory.ofAgent(directory), server.token(), closing);
        server.close();
        closing.countDown();

        assertThatThrownBy(() -> authority.find(() -> {}))
                .isInstanceOf(JoinRejected.class)
                .hasMessageContaining("stopped");
    }

    private JoiningNode node(String address) {
        return new JoiningNode(
                "a", List.of(address), server.url(), directory.resolve("agent"), directory.resolve("password"));
    }

    private NodeBootstrap enrolment(ServerToken token) {
        return new NodeBootstrap(node("10.0.0.7"), token, server.serverCa().chain(), NOBODY, clock, closing);
    }

    private static String name(Identity identity) {
        return identity.certificate().getSubjectX500Principal().getName();
    }

    private static List<String> names(Identity identity) throws CertificateParsingException {
        return identity.certificate().getSubjectAlternativeNames().stream()
                .map(each -> String.valueOf(each.get(1)))
                .toList();
    }

    private static Instant end(Identity identity) {
        return identity.certificate().getNotAfter().toInstant();
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    @Timeout(20)
    void nodeWhoseAddressIsOmittedNeitherRenewsInALoopNorNeedsAServerToStart() throws Exception {
        NodeBootstrap first = bootstrapAt(FakeSupervisor.SERVER_ADDRESS);
        NodeCredentials before = first.credentials();
        assertThat(first.renew(before)).isZero();
        NodeBootstrap second = bootstrapAt(FakeSupervisor.SERVER_ADDRESS);
        server.close();

        assertThat(second.credentials().kubeletServing().identity().certificate())
                .isEqualTo(before.kubeletServing().identity().certificate());
    }

    @Test
    void nodeThatStartedWithoutACertificateForItsNewAddressRequestsOneLater() throws Exception {
        bootstrapAt("10.0.0.7").credentials();
        server.reject(1);
        NodeBootstrap moved = bootstrapAt("10.0.0.8");
        NodeCredentials credentials = moved.credentials();

        assertThat(moved.renew(credentials)).isOne();
        assertThat(moved.renew(credentials)).isZero();
        assertThat(names(credentials.kubeletServing().identity())).contains("10.0.0.8");
    }

    private NodeBootstrap bootstrapAt(String address) {
        return new NodeBootstrap(
                node(address), server.token(), server.serverCa().chain(), NOBODY, clock, closing);
    }

    @Test
    void truncatedPasswordAndCasAreRestoredWithoutAServer() throws Exception {
        enrolment(server.token()).credentials();
        var discovery =
                new ServerCaDiscovery(node("10.0.0.7"), NodeHistory.ofAgent(directory), server.token(), closing);
        discovery.find(() -> {});
        server.asked();
        for (String name : List.of("password", "agent/client-ca.crt", "agent/server-ca.crt")) {
            String text = Files.readString(directory.resolve(name));
            Files.writeString(directory.resolve(name), text.substring(0, text.length() / 2));

            discovery.find(() -> {});
            enrolment(server.token()).credentials();

            assertThat(directory.resolve(name)).hasContent(text);
        }
        assertThat(server.asked()).isEmpty();
    }

    @Test
    void deletedPasswordIsRestoredUnlessTheCertificateIsDeletedToo() throws Exception {
        enrolment(server.token()).credentials();
        Path file = directory.resolve("password");
        String password = Files.readString(file);

        Files.delete(file);
        enrolment(server.token()).credentials();
        assertThat(file).hasContent(password);

        Files.delete(file);
        Files.delete(directory.resolve("agent/client-kubelet.crt"));
        enrolment(server.token()).credentials();
        assertThat(Files.readString(file)).isNotEqualTo(password);
    }
}
