package io.kvorum.e2e.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.ContinuousWriter;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests one cluster of three servers from its formation to the removal of a server: a workload, partitions, power losses, a snapshot and
 * its restore. This is the only cluster that {@code ./check} starts.
 */
@Order(1)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ThreeServersTest {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String DB = "/var/lib/rancher/k3s/server/db";

    @RegisterExtension
    private static final Lab lab = new Lab("three", "10.100.0", 3);

    private static final ServerCluster cluster = new ServerCluster(lab);
    private static final WebSite site = new WebSite(lab, cluster);

    @BeforeAll
    static void start() {
        if (Boolean.getBoolean("thorough")) {
            cluster.withTraefik();
        }
        cluster.form(HOSTS);
    }

    private static long sinceMillis(long begun) {
        return Duration.ofNanos(System.nanoTime() - begun).toMillis();
    }

    @Test
    @Order(1)
    void serversThatJoinAtTheSameTimeAllVoteAndServeTheSameCluster() {
        assertThat(cluster.etcdctl("h3", "member", "list").lines())
                .hasSize(3)
                .allMatch(line -> line.contains(", started, ") && line.endsWith(", false"));
        for (String host : HOSTS) {
            assertThat(cluster.kubectl(host, "get", "nodes", "-o", "name")).isEqualTo("node/h1\nnode/h2\nnode/h3\n");
            assertThat(cluster.kubectl(host, "get", "--raw", "/readyz")).isEqualTo("ok");
        }
        Await.until(
                "three addresses of the API",
                SOON,
                () -> cluster.kubectl(
                                "h2",
                                "get",
                                "endpoints",
                                "kubernetes",
                                "-n",
                                "default",
                                "-o",
                                "jsonpath={.subsets[*].addresses[*].ip}")
                        .equals("%s %s %s".formatted(lab.address("h1"), lab.address("h2"), lab.address("h3"))));
        assertThat(cluster.etcdctl("h2", "get", "/bootstrap/", "--prefix", "--keys-only"))
                .containsPattern("/bootstrap/[0-9a-f]{12}");
    }

    @Test
    @Order(2)
    void everyNodeReachesAPodThroughItsService() {
        site.create("h2");

        HOSTS.forEach(site::awaitService);
    }

    @Test
    @Order(3)
    @Tag("thorough")
    void everyNodeServesTheIngress() {
        assumeTrue(Distribution.hasTraefik(), "the image of Traefik needs micromamba and amd64");

        HOSTS.forEach(site::awaitIngress);
    }

    @Test
    @Order(4)
    void aPodThatFencesItselfByAReadStopsInAPartition() {
        Map<String, FencedPod> pods = new TreeMap<>();
        HOSTS.forEach(host -> pods.put(host, new FencedPod(lab, cluster, host)));
        pods.values().forEach(FencedPod::awaitServing);
        String leader = cluster.leader(HOSTS);
        String follower =
                HOSTS.stream().filter(host -> !host.equals(leader)).findFirst().orElseThrow();

        assertFencedInPartition("a follower", follower, pods.get(follower));
        pods.get(leader).assertServing();
        if (Boolean.getBoolean("thorough")) {
            assertFencedInPartition("the leader", leader, pods.get(leader));
        }
    }

    private static void assertFencedInPartition(String role, String host, FencedPod pod) {
        lab.cut(host, HOSTS.stream().filter(other -> !other.equals(host)).toArray(String[]::new));
        try {
            long millis = pod.awaitFenced().toMillis();
            System.out.println("the pod on " + role + " fenced itself after " + millis + " ms");
            if (Boolean.getBoolean("thorough")) { // Other labs share the CPUs in ./check.
                assertThat(millis).isLessThan(15_000);
            }
        } finally {
            lab.heal(host);
        }
        Await.until("the return of " + host, SOON, () -> isReady(host, "/readyz"));
    }

    @Test
    @Order(5)
    void losingTheLeaderLosesNoAcknowledgedWrite() {
        String leader = cluster.leader(HOSTS);
        List<String> others =
                HOSTS.stream().filter(host -> !host.equals(leader)).toList();
        try (ContinuousWriter writer = new ContinuousWriter(cluster, others)) {
            Await.until("some writes", SOON, () -> writer.acknowledged() > 5);

            lab.powerOff(leader);
            awaitCallersOfServicesAreServed(others.getFirst());

            long before = writer.acknowledged();
            Await.until("writes without the leader", SOON, () -> writer.acknowledged() > before + 10);
            System.out.println("longest gap between writes when the leader lost power: " + writer.longestGap());
            writer.stop();
            assertThat(Long.parseLong(cluster.kubectl(
                            others.getLast(), "get", "configmap", "steady", "-o", "jsonpath={.data.n}")))
                    .isGreaterThanOrEqualTo(writer.acknowledged());
        }
        lab.powerOn(leader);
        cluster.startAgain(leader);
        cluster.awaitReady(leader);
    }

    /** A third of the endpoints of the Service kubernetes is on the dead node, and the API takes about 15 s to remove it. */
    private static void awaitCallersOfServicesAreServed(String host) {
        long begun = System.nanoTime();
        String calls = "for i in $(seq 20); do curl -sk --max-time 1 -o /dev/null https://10.43.0.1/ || exit 1; done";
        Await.until(
                "20 connections to the Service kubernetes",
                SOON,
                () -> lab.exec(host, SOON, "sh", "-c", calls).exitCode() == 0,
                () -> cluster.log(host));
        System.out.println("new connections to a Service all worked after " + sinceMillis(begun) + " ms");
        assertThat(lab.log(host, "kvorum")).contains("a node is unreachable");
    }

    @Test
    @Order(6)
    @Tag("thorough")
    void withoutQuorumTheSurvivorServesReadsRejectsWritesAndRecovers() {
        cluster.kubectl("h1", "create", "configmap", "before-the-loss");
        String onSurvivor = "{\"spec\":{\"nodeName\":\"h1\"}}";
        cluster.kubectl("h1", "run", "shop", "--image=nginx", "--overrides", onSurvivor);
        Await.until(
                "a pod on the survivor",
                SOON,
                () -> shop("{.status.conditions[?(@.type==\"Ready\")].status}").equals("True"));
        String uid = shop("{.metadata.uid}");
        Await.until("the survivor's copy", SOON, () -> has("h1", "before-the-loss"));
        lab.powerOff("h2");
        lab.powerOff("h3");
        Await.until("a server that knows that it is alone", SOON, () -> !isReady("h1", "/readyz"));

        Shell.Outcome read = cluster.tryKubectl("h1", "get", "configmap", "before-the-loss");
        assertThat(read.expectSuccess()).contains("before-the-loss");
        assertThat(read.err()).contains("Warning:");
        long begun = System.nanoTime();
        Shell.Outcome write = cluster.tryKubectl("h1", "create", "configmap", "refused");
        assertThat(write.exitCode()).isNotZero();
        System.out.println("refusal of a write without quorum after " + sinceMillis(begun) + " ms: " + write.err());
        assertThat(sinceMillis(begun)).isLessThan(5_000);
        assertThat(write.err()).contains("no quorum since");
        assertThat(isReady("h1", "/livez")).isTrue();
        assertThat(isReady("h1", "/readyz?mode=read")).isTrue();

        assertThat(cluster.kubectl("h1", "describe", "pod", "shop")).contains("nginx");
        assertThat(cluster.tryKubectl("h1", "logs", "shop").exitCode()).isZero();
        assertThat(cluster.kubectl("h1", "exec", "shop", "--", "echo", "still here"))
                .contains("still here");
        // The container exits and is restarted, although the kubelet cannot report that.
        cluster.tryKubectl("h1", "exec", "shop", "--", "sh", "-c", "touch /tmp/before; kill 1");
        Await.until(
                "the pod's next life",
                SOON,
                () -> cluster.tryKubectl("h1", "exec", "shop", "--", "sh", "-c", "test ! -e /tmp/before")
                                .exitCode()
                        == 0);

        // site power was cut as well, and it is the first one back
        lab.powerOff("h1");
        lab.powerOn("h1");
        cluster.startAgain("h1");
        Await.until(
                "reads by a server that started alone",
                SOON,
                () -> has("h1", "before-the-loss"),
                () -> cluster.log("h1"));
        assertThat(cluster.isRunning("h1")).isTrue();

        begun = System.nanoTime();
        lab.powerOn("h2");
        cluster.startAgain("h2");
        Await.until("writes", SOON, () -> canWrite("h1", "before-the-loss"), () -> cluster.log("h1"));
        System.out.println("start of a second server to writes: " + sinceMillis(begun) + " ms");
        lab.powerOn("h3");
        cluster.startAgain("h3");
        HOSTS.forEach(cluster::awaitReady);
        assertThat(cluster.etcdctl("h1", "member", "list").lines()).hasSize(3);
        assertThat(shop("{.metadata.uid} {.metadata.deletionTimestamp}").strip())
                .as("nobody was evicted")
                .isEqualTo(uid);
    }

    private static String shop(String field) {
        return cluster.tryKubectl("h1", "get", "pod", "shop", "-o", "jsonpath=" + field)
                .out();
    }

    private static boolean isReady(String host, String path) {
        return cluster.tryKubectl(host, "get", "--raw", path).exitCode() == 0;
    }

    private static boolean has(String host, String configMap) {
        return cluster.tryKubectl(host, "get", "configmap", configMap).exitCode() == 0;
    }

    private static boolean canWrite(String host, String configMap) {
        return cluster.tryKubectl(host, "label", "configmap", configMap, "written=yes", "--overwrite")
                        .exitCode()
                == 0;
    }

    @Test
    @Order(7)
    @Tag("thorough")
    void anyTwoServersRecoverTheClusterAfterAPowerCut() {
        cluster.kubectl("h1", "create", "configmap", "kept");
        HOSTS.forEach(lab::powerOff);

        for (String host : List.of("h3", "h2")) {
            lab.powerOn(host);
            cluster.startAgain(host);
        }

        Await.until(
                "a write without the first server",
                ServerCluster.START_LIMIT,
                () -> cluster.tryKubectl("h2", "label", "configmap", "kept", "back=yes", "--overwrite")
                                .exitCode()
                        == 0,
                () -> cluster.log("h2"));
        lab.powerOn("h1");
        cluster.startAgain("h1");
        cluster.awaitReady("h1");
        assertThat(cluster.etcdctl("h1", "member", "list").lines()).hasSize(3);
    }

    @Test
    @Order(8)
    @Tag("thorough")
    void aSnapshotRestoresTheClusterAndItsApplication() {
        cluster.kubectl("h1", "create", "configmap", "before-the-snapshot");
        String saved = cluster.kvorum("h1", "etcd-snapshot", "save");
        String snapshot = saved.replaceFirst("(?s).*Snapshot (\\S+) saved.*", "$1");
        cluster.kubectl("h1", "delete", "configmap", "before-the-snapshot");
        cluster.kubectl("h1", "delete", "service", "web");
        cluster.kubectl("h1", "create", "configmap", "after-the-snapshot");
        HOSTS.reversed().forEach(cluster::stop);

        cluster.kvorum(
                "h1", "server", "--cluster-reset", "--cluster-reset-restore-path=" + DB + "/snapshots/" + snapshot);
        cluster.startAgain("h1");
        cluster.awaitReady("h1");
        for (String host : List.of("h2", "h3")) {
            lab.exec(host, SOON, "rm", "-rf", DB + "/etcd").expectSuccess();
            cluster.startAgain(host);
        }

        Await.until("three voting members", ServerCluster.START_LIMIT, () -> cluster.voters("h1") == 3);
        for (String host : HOSTS) {
            cluster.awaitReady(host);
            assertThat(cluster.kubectl(host, "get", "configmaps", "-o", "name"))
                    .contains("before-the-snapshot")
                    .doesNotContain("after-the-snapshot");
            site.awaitService(host);
        }
    }

    @Test
    @Order(9)
    void serverIsRemovedWhenItsNodeIsDeletedAndLogsTheReason() {
        // The removal can cause an election, which would outlast the timeout of a request that waits.
        cluster.kubectl("h1", "delete", "node", "h3", "--wait=false");

        Await.until(
                "two members",
                SOON,
                () -> cluster.etcdctl("h1", "member", "list").lines().count() == 2,
                () -> cluster.log("h1"));
        Await.until("the end of the removed server", SOON, () -> !cluster.isRunning("h3"), () -> cluster.log("h3"));
        assertThat(cluster.log("h3")).contains("this server was removed from its cluster");
        assertThat(cluster.kubectl("h2", "create", "configmap", "without-h3")).contains("created");
    }
}
