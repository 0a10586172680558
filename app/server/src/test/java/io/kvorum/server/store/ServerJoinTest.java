package io.kvorum.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.ServerJoin;
import io.kvorum.model.OperatorError;
import io.kvorum.model.Sha256;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import io.kvorum.pki.revocation.RevokedNodes;
import io.kvorum.raft.Join;
import io.kvorum.raft.MemberId;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.ClusterSettings;
import io.kvorum.supervisor.JoinTokens;
import io.kvorum.supervisor.MemberEndpoints;
import io.kvorum.supervisor.MemberList;
import io.kvorum.supervisor.ServingNames;
import io.kvorum.supervisor.StoreMembers;
import io.kvorum.supervisor.StoreMembers.JoinRejected;
import io.kvorum.supervisor.StoreMembers.StoreMember;
import io.kvorum.supervisor.Supervisor;
import io.kvorum.supervisor.SupervisorParts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerJoinTest {
    private static final InstantSource CLOCK = InstantSource.system();

    @TempDir
    private static Path cluster;

    @TempDir
    private Path newcomer;

    private static ServerCertificates certificates;
    private static HttpsServer listener;
    private static volatile String clusterId = "00000000000000aa";

    @BeforeAll
    static void serve() {
        certificates = ServerCertificates.open(cluster.resolve("tls"), CLOCK);
        // reached at 127.0.0.1, which the certificate does not list, as behind a load balancer
        var keys = new ReloadableKeyManager(certificates.apiServing(
                new ServerCertificates.Names("h1", List.of("kubernetes.default"), List.of(), "kvorum://member/1")));
        var tls = new Tls(keys, Trust.in(certificates.clientAuthorities()), ClientCertificates.WANTED);
        listener = new HttpsServer(HttpConfig.listeningOn(new InetSocketAddress("127.0.0.1", 0)), tls, supervisor());
        listener.start();
    }

    private static Supervisor supervisor() {
        ServerConfig config = config(cluster, "--cluster-cidr", "10.52.0.0/16");
        return new Supervisor(
                new SupervisorParts(
                        cluster,
                        certificates,
                        new JoinTokens(() -> "secret", () -> "agents"),
                        new ClusterApi(
                                exchange -> exchange.respond(404, "text/plain", new byte[0]),
                                certificates.supervisor()),
                        new ClusterSettings(
                                List.of("10.52.0.0/16"),
                                List.of("10.43.0.0/16"),
                                List.of("10.43.0.10"),
                                "cluster.local",
                                "vxlan",
                                true,
                                true,
                                false,
                                config.cluster().critical()),
                        () -> true,
                        ServingNames.fixed(List.of()),
                        null,
                        new RevokedNodes(),
                        (_, _, _) -> true),
                new MemberEndpoints(new NoJoins()).routes(),
                exchange -> exchange.respond(404, "text/plain", new byte[0]),
                CLOCK);
    }

    private static final class NoJoins implements StoreMembers {
        @Override
        public MemberList.Offer offerFor(String nodeName, boolean isWitness) {
            return new MemberList.Offer(true, false);
        }

        @Override
        public String clusterId() {
            return clusterId;
        }

        @Override
        public List<StoreMember> all() {
            return List.of(new StoreMember("fffffffffffffffe", "", List.of("https://[::1]:2380"), List.of(), false));
        }

        @Override
        public List<StoreMember> join(String nodeName, StoreMember member) {
            throw new JoinRejected("joining is not supported", true);
        }
    }

    @AfterAll
    static void stop() {
        listener.close();
    }

    @Test
    void joiningServerStoresTheClustersKeys() throws InterruptedException {
        ServerJoin join = prepare("secret", "--cluster-cidr", "10.52.0.0/16", "--agent-token", "agents");
        assertThat(join.clusterId()).isEqualTo(0xaa);

        assertThat(newcomer.resolve("server/tls/server-ca.key"))
                .hasSameTextualContentAs(cluster.resolve("tls/server-ca.key"));
        assertThat(newcomer.resolve("server/token"))
                .hasContent(
                        new ServerToken(ServerToken.hash(certificates.serverCaPem()), "server", "secret").secureForm()
                                + "\n");
    }

    @Test
    void joiningServerFindsTheAddressOfItsEarlierAttempt() throws InterruptedException {
        ServerJoin join = prepare("secret", "--cluster-cidr", "10.52.0.0/16", "--agent-token", "agents");

        assertThat(join.addedAt(new MemberId(-2))).contains(new InetSocketAddress("::1", 2380));
        assertThat(join.addedAt(new MemberId(2))).isEmpty();
    }

    @Test
    void mismatchedCriticalSettingIsReportedWithBothValues() {
        assertThatThrownBy(() -> prepare("secret", "--cluster-cidr", "10.99.0.0/16"))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("--cluster-cidr is \"10.52.0.0/16\" in the cluster and \"10.99.0.0/16\" here");
        assertThat(newcomer.resolve("server/tls")).doesNotExist();
    }

    @Test
    void mismatchedAgentTokenIsReportedWithoutItsValue() {
        assertThatThrownBy(() -> prepare("secret", "--cluster-cidr", "10.52.0.0/16", "--agent-token", "others"))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("--agent-token in the cluster is different from this server's");
        assertThatThrownBy(() -> prepare("secret", "--cluster-cidr", "10.52.0.0/16"))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("--agent-token in the cluster is set, but not on this server");
        assertThat(newcomer.resolve("server/tls")).doesNotExist();
    }

    @Test
    void tokenOfAnotherClusterIsDetectedBeforeItIsSent() {
        assertThatThrownBy(() -> prepare("K10" + "ab".repeat(32) + "::server:secret"))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("is not for the cluster");
    }

    @Test
    void wrongTokenAndAgentTokenAreRejectedImmediately() {
        assertThatThrownBy(() -> prepare("wrong")).hasMessageContaining("not authorized");
        assertThatThrownBy(() -> prepare("agents")).hasMessageContaining("not authorized");
    }

    @Test
    void aServerThatLostItsStoreFindsItsClusterByItsOwnToken() throws IOException, InterruptedException {
        leave("K10%s::server:secret".formatted(ServerToken.hash(certificates.serverCaPem())));

        ServerJoin join = ServerJoin.prepare(
                config(newcomer, "--cluster-init", "--cluster-cidr", "10.52.0.0/16", "--agent-token", "agents")
                        .joinSettings(),
                _ -> {});
        assertThat(join.clusterId()).isEqualTo(0xaa);
    }

    @Test
    void tokenIsNotSentToAKnownAddressThatNowBelongsToAnotherCluster() throws IOException {
        leave("K10%s::server:secret".formatted("ab".repeat(32)));

        assertThatThrownBy(() ->
                        ServerJoin.prepare(config(newcomer, "--token", "secret").joinSettings(), _ -> {}))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("is not for the cluster")
                .hasMessageContaining("to create a new cluster instead, delete " + newcomer.resolve("server/cluster"));
    }

    @Test
    void aServerRejoinsWithTheRotatedTokenWhileTheFormerOneIsConfigured() throws IOException, InterruptedException {
        leave("K10%s::server:secret".formatted(ServerToken.hash(certificates.serverCaPem())));
        Files.writeString(newcomer.resolve("server/former-tokens"), Sha256.hex("former") + "\n");

        ServerJoin join = prepare("former", "--cluster-cidr", "10.52.0.0/16", "--agent-token", "agents");

        assertThat(join.clusterId()).isEqualTo(0xaa);
    }

    @Test
    void aResetOfTheClusterEndsTheJoinAtOnce() throws InterruptedException {
        ServerJoin join = prepare("secret", "--cluster-cidr", "10.52.0.0/16", "--agent-token", "agents");
        var member = new MemberIdentity(new MemberId(7), "box-1", join.clusterId());
        var stalled = new Join() {
            @Override
            public long progress() {
                return 0;
            }

            @Override
            public void close() {}
        };
        clusterId = "00000000000000bb";
        try {
            assertThatThrownBy(() ->
                            join.takeIn("box", member, "https://[::1]:2380", List.of("https://[::1]:2379"), stalled))
                    .hasMessageContaining("the cluster was reset or restored");
        } finally {
            clusterId = "00000000000000aa";
        }
    }

    /** Writes the files of a server that was a member of the cluster. */
    private void leave(String token) throws IOException {
        Path directory = Files.createDirectories(newcomer.resolve("server"));
        Files.writeString(directory.resolve("token"), token);
        Files.writeString(
                directory.resolve("cluster"),
                "00000000000000aa\nhttps://127.0.0.1:%d\n"
                        .formatted(listener.addresses().getFirst().getPort()));
    }

    private ServerJoin prepare(String token, String... flags) throws InterruptedException {
        int port = listener.addresses().getFirst().getPort();
        List<String> all = new ArrayList<>(List.of("--server", "https://127.0.0.1:" + port, "--token", token));
        all.addAll(List.of(flags));
        return ServerJoin.prepare(config(newcomer, all.toArray(String[]::new)).joinSettings(), _ -> {});
    }

    private static ServerConfig config(Path directory, String... flags) {
        List<String> all = new ArrayList<>(List.of("--data-dir", directory.toString()));
        all.addAll(List.of(flags));
        return ServerConfigReader.read(
                Settings.merge(OptionTable.server(), all, Map.of(), new ConfigurationFiles(directory.resolve("none"))),
                new HostInfo("box", () -> "127.0.0.1", () -> "0123abcd"));
    }
}
