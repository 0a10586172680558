package io.kvorum.e2e.ha;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.ConsistencyChecker;
import io.kvorum.e2e.fixture.FreshRead;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests failures of three servers while a client writes and reads continuously. */
@Tag("ha")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HighAvailabilityTest {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofSeconds(30);

    @RegisterExtension
    private static final Lab lab = new Lab("ha", "10.94.0", 4);

    private static final String VIRTUAL_ADDRESS = lab.subnet() + ".100";
    private static final ServerCluster cluster = new ServerCluster(lab, List.of("--virtual-ip", VIRTUAL_ADDRESS));
    private static ConsistencyChecker witness;

    @BeforeAll
    static void start() {
        cluster.form(HOSTS);
        witness = new ConsistencyChecker(lab, "witness", cluster.kubeconfig("h1"), HOSTS);
    }

    @AfterAll
    static void stop() {
        if (witness != null) {
            witness.close();
        }
    }

    @AfterEach
    void allIsWellAgain() {
        HOSTS.stream().filter(host -> !lab.isOn(host)).forEach(cluster::powerOn);
        HOSTS.forEach(lab::heal);
        HOSTS.forEach(cluster::awaitReady);
        witness.awaitWrites(5, SOON);
        HOSTS.forEach(host -> Await.until("three voters at " + host, SOON, () -> cluster.voters(host) == 3));
        witness.forgetGap();
        witness.forgetFailedReads();
    }

    private static List<String> othersThan(String host) {
        return HOSTS.stream().filter(other -> !other.equals(host)).toList();
    }

    @Test
    @Order(1)
    void aFollowersPowerCutIsNotNoticedByWriters() {
        String follower = othersThan(cluster.leader(HOSTS)).getLast();

        lab.powerOff(follower);
        witness.awaitWrites(50, SOON);
        witness.judge("a follower lost power");

        cluster.powerOn(follower);
        cluster.awaitReady(follower);
        witness.judge("a follower came back");
    }

    @Test
    @Order(2)
    void leaderPowerLossBlocksWritesOnlyBriefly() {
        String leader = cluster.leader(HOSTS);
        var read = new FreshRead(ConsistencyChecker.tls(cluster.kubeconfig("h1")), VIRTUAL_ADDRESS, 6443);

        try (var reads = new FreshReads(read, Duration.ofMillis(50), Duration.ofSeconds(1))) {
            reads.awaitCalm(SOON);
            reads.begin();
            lab.powerOff(leader);
            witness.awaitWrites(50, SOON);
            Duration gap = witness.longestGap();
            witness.judge("the leader lost power");
            assertThat(gap).isLessThan(Duration.ofSeconds(10));
            reads.awaitCalm(SOON);
            System.out.printf("by the virtual address all reads worked again after %s%n", reads.untilAllWorked());
            assertThat(reads.untilAllWorked()).isLessThan(Duration.ofSeconds(10));
        }

        cluster.powerOn(leader);
        cluster.awaitReady(leader);
        witness.judge("the old leader came back");
    }

    @Test
    @Order(2)
    void theVirtualIpMovesWhenItsHolderLosesPower() {
        Await.until("one holder of the virtual IP", SOON, () -> holders().size() == 1);
        String holder = holders().getFirst();
        var read = new FreshRead(ConsistencyChecker.tls(cluster.kubeconfig("h1")), VIRTUAL_ADDRESS, 6443);

        try (var reads = new FreshReads(read, Duration.ofMillis(50), Duration.ofSeconds(1))) {
            reads.awaitCalm(SOON);
            reads.begin();
            lab.powerOff(holder);
            Await.until("a new holder of the virtual IP", SOON, () -> holders().size() == 1);
            reads.awaitCalm(SOON);
            assertThat(reads.untilAllWorked()).isLessThan(Duration.ofSeconds(10));
        }

        cluster.powerOn(holder);
        cluster.awaitReady(holder);
        witness.judge("the holder of the virtual IP lost power and came back");
    }

    private static List<String> holders() {
        return HOSTS.stream()
                .filter(lab::isOn)
                .filter(host ->
                        lab.exec(host, SOON, "ip", "-o", "address").out().contains(" " + VIRTUAL_ADDRESS + "/"))
                .toList();
    }

    @Test
    @Order(3)
    void aLeaderThatIsStoppedForHalfAMinuteIsReplacedAndComesBackAsAFollower() {
        String leader = cluster.leader(HOSTS);

        cluster.kill(leader, "STOP");
        long begun = System.nanoTime();
        witness.awaitWrites(50, SOON);
        witness.judge("the leader was stopped");
        String next = cluster.leader(othersThan(leader));
        Await.until("half a minute", SOON, () -> System.nanoTime() - begun > PAUSE.toNanos());
        cluster.kill(leader, "CONT");
        cluster.awaitReady(leader);
        witness.awaitWrites(50, SOON);

        witness.judge("the old leader went on");
        assertThat(cluster.leader(HOSTS)).isEqualTo(next);
    }

    @Test
    @Order(4)
    void partitionedLeaderServesStaleReadsWithAWarningAndRejoins() {
        String leader = cluster.leader(HOSTS);

        lab.cut(leader, othersThan(leader).toArray(String[]::new));
        witness.awaitWrites(50, SOON);
        int warned = witness.warnedReads();
        Await.until("reads with a Warning", SOON, () -> witness.warnedReads() > warned + 5);
        lab.heal(leader);

        cluster.awaitReady(leader);
        witness.awaitWrites(20, SOON);
        witness.judge("the leader was cut off and healed");
    }

    @Test
    @Order(5)
    void leaderWhoseOutgoingMessagesAreDroppedIsReplaced() {
        String leader = cluster.leader(HOSTS);

        lab.mute(leader, othersThan(leader).toArray(String[]::new));
        witness.awaitWrites(50, SOON);
        lab.heal(leader);

        cluster.awaitReady(leader);
        witness.judge("the leader could hear but not be heard");
    }

    @Test
    @Order(6)
    void aFollowerWhoseMessagesAreLostCausesNoElection() {
        String leader = cluster.leader(HOSTS);
        String follower = othersThan(leader).getFirst();
        witness.ask(othersThan(follower));

        lab.mute(follower, othersThan(follower).toArray(String[]::new));
        witness.awaitWrites(200, SOON);
        witness.judge("a follower could hear but not be heard");
        lab.heal(follower);

        cluster.awaitReady(follower);
        witness.awaitWrites(20, SOON);
        witness.judge("a follower is heard again");
        witness.ask(HOSTS);
        assertThat(cluster.leader(HOSTS)).isEqualTo(leader);
    }

    @Test
    @Order(7)
    void theClusterWorksOnSlowLinksWithPacketLoss() {
        HOSTS.forEach(host -> lab.slow(host, 25, 2));

        witness.awaitWrites(100, Duration.ofMinutes(2));
        witness.judge("all links took 50 ms more each way and lost 4 percent");

        HOSTS.forEach(lab::heal);
    }

    @Test
    @Order(8)
    void aServerThatLostItsDataJoinsAgainUnderItsName() {
        lab.powerOff("h3");
        lab.powerOn("h3");
        cluster.wipe("h3");

        cluster.join("h3", "h1");
        cluster.awaitReady("h3");

        witness.judge("a server was wiped and joined again");
        assertThat(cluster.voters("h1")).isEqualTo(3);
    }

    @Test
    @Order(9)
    void anotherHostReplacesADeadServerUnderItsName() {
        lab.powerOff("h3");
        cluster.start(
                "h4",
                List.of(
                        "--server",
                        "https://" + lab.address("h1") + ":6443",
                        "--token",
                        cluster.token("h1"),
                        "--node-name",
                        "h3"));
        Await.until(
                "the new h3 to vote",
                SOON,
                () -> cluster.voters("h1") == 3
                        && cluster.etcdctl("h1", "member", "list").contains(lab.address("h4")));
        witness.judge("another machine took a dead server's place");

        // The old host learns that it was replaced.
        cluster.powerOn("h3");
        Await.until("the end of the replaced server", SOON, () -> !cluster.isRunning("h3"), () -> cluster.log("h3"));
        assertThat(cluster.log("h3")).contains("this server was removed from its cluster");

        lab.powerOff("h4");
        cluster.wipe("h3");
        cluster.join("h3", "h1");
    }

    @Test
    @Order(10)
    void tokensAndCertificatesAreRotatedUnderLoad() {
        String before = cluster.token("h1");
        cluster.kvorum("h1", "token", "rotate", "--token", before, "--new-token", "another-secret");
        witness.awaitWrites(10, SOON);
        String after = cluster.token("h1");
        assertThat(after).endsWith("::server:another-secret");
        for (String host : HOSTS) {
            cluster.replaceFlag(host, before, after);
            cluster.kvorum(host, "certificate", "rotate");
            witness.awaitWrites(20, SOON);
            cluster.powerCycle(host);
            cluster.awaitReady(host);
        }

        witness.judge("token and certificates were rotated");
    }

    @Test
    @Order(11)
    void casAreRotatedUnderLoad() throws IOException {
        Path ofServers = Path.of("/var/lib/rancher/k3s/server/tls/server-ca.crt");
        String before = Files.readString(lab.path("h1", ofServers.toString()));

        cluster.kvorum("h1", "certificate", "rotate-ca");
        for (String host : HOSTS) {
            Await.until(
                    "the other authorities at " + host,
                    SOON,
                    () -> Files.exists(lab.path(host, "/var/lib/rancher/k3s/server/authorities-next.json")));
        }
        witness.awaitWrites(20, SOON);
        for (String host : HOSTS) {
            cluster.stop(host);
            cluster.startAgain(host);
            cluster.awaitReady(host);
            witness.awaitWrites(20, SOON);
        }

        witness.judge("authorities were rotated");
        String after = Files.readString(lab.path("h1", ofServers.toString()));
        assertThat(after).isNotEqualTo(before);
        assertThat(Files.readString(lab.path("h3", ofServers.toString()))).isEqualTo(after);
    }
}
