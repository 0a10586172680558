package io.kvorum.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.datastore.StoreGuard;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.http.Endpoint;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.HttpsServer;
import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.PeerProbe;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.ShutdownStack;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import io.kvorum.pki.revocation.RevokedNodes;
import io.kvorum.raft.MemberDamaged;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the server h1, whose peers h2 and h3 are supervisors with a fixed member list. */
@Tag("slow")
class MemberRecoveryTest {
    private static final InstantSource CLOCK = InstantSource.system();
    private static final String SUBNET = "127.0.151.";

    @TempDir
    private static Path cluster;

    private static ServerCertificates certificates;

    private final ShutdownStack peers = new ShutdownStack();
    private Path server;
    private Path etcd;
    private MemberDamaged damage;
    private MemberIdentity member;
    private int port;

    @BeforeAll
    static void createCas() {
        certificates = ServerCertificates.open(cluster.resolve("tls"), CLOCK);
    }

    @BeforeEach
    void createMember(@TempDir Path directory) {
        server = directory.resolve("server");
        etcd = server.resolve("db/etcd");
        damage = new MemberDamaged(etcd.resolve("member/wal/log"), "wrong checksum");
        member = MemberIdentity.ensure(etcd, "h1", 0xaaL);
        write("db/etcd/member/wal/log", "entries");
        write("token", "K10%s::server:secret".formatted(ServerToken.hash(certificates.serverCaPem())));
    }

    @AfterEach
    void stopPeers() {
        peers.close();
    }

    @Test
    void interruptedFirstStartCreatesTheClusterAgain() throws InterruptedException {
        assertThat(withoutWaiting().prepare(null).origin()).isEqualTo(StoreOrigin.NOTHING);
        assertThat(withoutWaiting().prepare(damage).origin()).isEqualTo(StoreOrigin.NOTHING);
    }

    @Test
    void singleServerStopsWithoutWaitingEvenWithTheServerFlag() throws IOException {
        served("");
        MemberRecovery recovery = withoutWaiting("--server=https://" + SUBNET + "9:1");

        assertThatThrownBy(() -> recovery.prepare(damage)).hasMessageContainingAll(damage.getMessage(), "new-cluster");
        assertThat(damage.file()).hasContent("entries");

        Directories.delete(etcd);
        assertThatThrownBy(() -> recovery.prepare(null)).hasMessageContainingAll("wal is missing", "new-cluster");
        assertThat(etcd).doesNotExist();
    }

    @Test
    void newClusterFileAppliesOnlyToLostData() throws InterruptedException {
        served("https://" + SUBNET + "9:1");
        write("new-cluster", "");

        assertThat(withoutWaiting().prepare(null).origin()).isEqualTo(StoreOrigin.DISK);
        assertThat(withoutWaiting().prepare(damage).origin()).isEqualTo(StoreOrigin.NOTHING);
        assertThat(etcd).isEmptyDirectory();
    }

    @Test
    void damagedFilesStayUntilAMajorityIsRunning() throws Exception {
        served(startPeer(2, 3));
        var waits = new AtomicInteger();

        MemberRecovery.Start start = recovery(
                        () -> {
                            assertThat(damage.file()).hasContent("entries");
                            if (waits.getAndIncrement() == 0) {
                                var _ = startPeer(3, 3);
                            }
                        },
                        "--cluster-init")
                .prepare(damage);

        assertThat(waits).hasPositiveValue();
        assertThat(start.origin()).isEqualTo(StoreOrigin.CLUSTER);
        assertThat(keptLogs().getFirst()).hasContent("entries");
    }

    @Test
    void memberThatLostItsLogGetsANewId() throws Exception {
        served(startPeer(2, 1));
        Directories.delete(etcd.resolve("member"));

        assertThat(withoutWaiting().prepare(null).origin()).isEqualTo(StoreOrigin.CLUSTER);
        assertThat(MemberIdentity.ensure(etcd, "h1", 0xaaL).id()).isNotEqualTo(member.id());
    }

    @Test
    void clusterOfTwoNeedsAResetOnTheOtherServer() {
        String peer = startPeer(2, 2);
        served(peer);

        assertThat(new PeerProbe(config().joinSettings(), "h1", port).probe())
                .isInstanceOfSatisfying(
                        PeerProbe.NotReady.class,
                        result -> assertThat(result.reason()).contains("two servers", "--cluster-reset", peer));
    }

    @Test
    void everyDamagedMemberIsKeptForTheGracePeriod() throws IOException {
        write("db/etcd-damaged-1/member/wal/log", "of an earlier release");
        for (int copy = 1; copy <= 3; copy++) {
            write("db/etcd/member/wal/log", "entries");
            config().storeGuard(InstantSource.system()).setAsideDamagedMember();
        }

        assertThat(keptLogs()).hasSize(4).allMatch(Files::exists);
        assertThat(Directories.names(server.resolve("db"))).containsExactly(".replaced", "etcd");
    }

    private List<Path> keptLogs() throws IOException {
        return new ReplacedData(server.resolveSibling(""), InstantSource.system())
                .list().stream()
                        .map(entry -> entry.path().resolve("member/wal/log"))
                        .toList();
    }

    private void served(String peer) {
        StoreOrigin.markVoted(etcd);
        write("cluster", "00000000000000aa\nhttps://damaged line\n" + peer + "\n");
    }

    private void write(String name, String text) {
        AtomicFile.write(server.resolve(name), text, "rw-------");
    }

    private MemberRecovery withoutWaiting(String... flags) {
        return recovery(
                () -> {
                    throw new AssertionError("the server waits");
                },
                flags);
    }

    private MemberRecovery recovery(Runnable onWait, String... flags) {
        ServerConfig config = config(flags);
        return new MemberRecovery(
                config,
                new StoreGuard(config.datastoreSettings(), config.snapshots().directory(), CLOCK),
                onWait);
    }

    private ServerConfig config(String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        all.add("--data-dir=" + server.getParent());
        if (port != 0) {
            all.add("--https-listen-port=" + port);
        }
        return ServerConfigReader.read(
                Settings.merge(OptionTable.server(), all, Map.of(), new ConfigurationFiles(server.resolve("none"))),
                new HostInfo("h1", () -> SUBNET + 1, () -> "0123abcd"));
    }

    /** Returns the URL of the peer. */
    private String startPeer(int host, int voters) {
        Endpoint notFound = exchange -> exchange.respond(404, "text/plain", new byte[0]);
        var parts = new SupervisorParts(
                cluster,
                certificates,
                new JoinTokens(() -> "secret", () -> "secret"),
                new ClusterApi(notFound, certificates.supervisor()),
                new ClusterSettings(
                        List.of("10.42.0.0/16"),
                        List.of("10.43.0.0/16"),
                        List.of("10.43.0.10"),
                        "cluster.local",
                        "vxlan",
                        true,
                        true,
                        false,
                        config().cluster().critical()),
                () -> true,
                ServingNames.fixed(List.of()),
                null,
                new RevokedNodes(),
                (_, _, _) -> true);
        var keys = new ReloadableKeyManager(certificates.apiServing(
                new ServerCertificates.Names("h2", List.of("kubernetes.default"), List.of(), "kvorum://member/2")));
        HttpsServer listener = peers.started(
                "peer",
                new HttpsServer(
                        HttpConfig.listeningOn(new InetSocketAddress(SUBNET + host, port)),
                        new Tls(keys, Trust.in(certificates.clientAuthorities()), ClientCertificates.WANTED),
                        new Supervisor(parts, new MemberEndpoints(new Voters(voters)).routes(), notFound, CLOCK)));
        listener.start();
        port = listener.addresses().getFirst().getPort();
        return "https://" + SUBNET + host + ":" + port;
    }

    private record Voters(int count) implements StoreMembers {
        @Override
        public MemberList.Offer offerFor(String nodeName, boolean isWitness) {
            return new MemberList.Offer(true, false);
        }

        @Override
        public String clusterId() {
            return "00000000000000aa";
        }

        @Override
        public List<StoreMember> all() {
            return Stream.of("2", "1", "3")
                    .limit(count)
                    .map(host -> new StoreMember(
                            host,
                            "h" + host + "-0123abcd",
                            List.of("https://" + SUBNET + host + ":2380"),
                            List.of(),
                            false))
                    .toList();
        }

        @Override
        public List<StoreMember> join(String nodeName, StoreMember member) {
            throw new JoinRejected("joining is not supported", true);
        }
    }
}
