package io.kvorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskHealth.State;
import io.kvorum.snapshots.SnapshotHealth;
import io.kvorum.status.ClusterStatus.Certificate;
import io.kvorum.status.ClusterStatus.Health;
import io.kvorum.status.ClusterStatus.Quorum;
import io.kvorum.status.ClusterStatus.RestoreTest;
import io.kvorum.status.DatastoreProbe.Member;
import io.kvorum.status.DatastoreProbe.Replica;
import io.kvorum.status.DatastoreProbe.Usage;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class StatusCollectorTest extends ThreeServerFixture {
    @Test
    void threeServersTolerateOneFailure() {
        ClusterStatus status = collect();

        assertThat(status.health()).isEqualTo(Health.HEALTHY);
        assertThat(status.quorum()).isEqualTo(new Quorum(true, "a", 3, 3, 1));
    }

    @Test
    void unsupportedSettingsOfAnAgentAndOfAServerWithoutANodeDegradeTheCluster() {
        nodes.add(NodeState.of(JsonMapper.shared().readTree("""
                {"metadata": {"name": "till", "annotations": {"kvorum.io/unsupported-settings": "docker,not a name,kubelet-arg:port"}},
                 "status": {"conditions": [{"type": "Ready", "status": "True"}]}}""")));
        var report = new ServerReport(
                "a",
                "v1",
                self.replica(),
                SnapshotState.NONE,
                VALID,
                List.of(),
                new TreeMap<>(),
                List.of("selinux"),
                NO_HOST);
        self = ServerReport.of(report.json());

        assertThat(collect().health()).isEqualTo(Health.DEGRADED);
        assertThat(collect().problems())
                .containsExactly(
                        "Node a has settings that have no effect: selinux.",
                        "Node till has settings that have no effect: docker, kubelet-arg:port.");
    }

    @Test
    void aNodeOutsideTheReleaseWindowIsAProblemWithItsStep() {
        nodes.add(NodeState.of(JsonMapper.shared().readTree("""
                {"metadata": {"name": "till"}, "status": {"conditions": [{"type": "Ready", "status": "True"}],
                 "nodeInfo": {"kubeletVersion": "v1.36.0+kvorum2060.02e6280a"}}}""")));

        assertThat(collect().problems())
                .singleElement()
                .asString()
                .startsWith("Node till runs v1.36.0+kvorum2060.02e6280a")
                .contains("first upgrade it to");
    }

    @Test
    void aProblemOfAPackagedComponentDegradesTheCluster() {
        addonProblems = List.of(ProblemKind.INGRESS_ROLLOUT_STALLED.of("", "Traefik's rollout does not finish"));

        assertThat(collect().health()).isEqualTo(Health.DEGRADED);
        assertThat(collect().problems()).singleElement().asString().contains("rollout does not finish");
    }

    @Test
    void unreachableServerDegradesTheCluster() {
        peers.remove("10.0.0.3");

        ClusterStatus status = collect();

        assertThat(status.health()).isEqualTo(Health.DEGRADED);
        assertThat(status.quorum()).isEqualTo(new Quorum(true, "a", 3, 2, 0));
        assertThat(status.problems())
                .containsExactly("Server c (10.0.0.3) is unreachable. Writes stop if another server fails.");
    }

    @Test
    void workloadOnAnUnreachableServerIsAProblemAlthoughItsPodIsStoredAsReady() {
        objects.node("c", "True", NOW.minusSeconds(70));
        objects.workload("statefulsets", "shop/ledger", "", 1);
        objects.pod("shop/ledger-0", "ledger", "c", null);
        assertThat(collect().workloads()).isEqualTo(new ClusterStatus.Workloads(1, 1));

        peers.remove("10.0.0.3");

        ClusterStatus status = collect();
        assertThat(status.problemDetails())
                .extracting(HealthProblem::id)
                .containsExactly("ServerUnreachable/c", "WorkloadUnavailable/StatefulSet/shop/ledger");
        assertThat(status.problems())
                .endsWith(
                        "StatefulSet shop/ledger has no available pod: pod ledger-0 is on node c, which is unreachable.");
    }

    @Test
    void podThatWaitsForTheQuorumIsListedAndIsNotAvailable() {
        objects.node("b", "True", NOW);
        objects.workload("statefulsets", "shop/ledger", "", 1);
        objects.pod("shop/ledger-0", "ledger", "b", null);
        var report = report("b", 5000).json();
        report.putObject("waitingPods").put("shop/ledger-0", "it may have moved");
        peers.put(
                "10.0.0.2", Optional.of(ServerReport.of(ServerReport.of(report).json())));

        assertThat(collect().problems())
                .containsExactly("Pods on b wait for the quorum: shop/ledger-0 (it may have moved).");
        assertThat(collect().workloads()).isEqualTo(new ClusterStatus.Workloads(1, 0));
    }

    @Test
    void workloadsThatCannotBeListedAreAProblem() {
        workloads = () -> {
            throw new ConnectException();
        };

        assertThat(collect().problemDetails()).extracting(HealthProblem::id).containsExactly("WorkloadsUnknown");
    }

    @Test
    void dnsFailuresOfAgentsAndServersAreProblems() {
        nodes.add(new NodeState(
                "till",
                "10.0.0.9",
                true,
                false,
                "",
                List.of(),
                "v1",
                "port in use",
                List.of(),
                List.of(),
                new NodeState.Host("", "", "")));
        var task = new ClusterStatus.Task("dns-start", "retrying", "port in use");
        self = new ServerReport(
                "a",
                "v1",
                self.replica(),
                SnapshotState.NONE,
                VALID,
                List.of(task),
                new TreeMap<>(),
                List.of(),
                NO_HOST);

        assertThat(collect().problemDetails())
                .extracting(HealthProblem::id)
                .containsExactly("DnsUnavailable/a", "DnsUnavailable/till");
    }

    @Test
    void clusterWithoutQuorumHasNoLeader() {
        peers.clear();
        outage = "no quorum";

        ClusterStatus status = collect();

        assertThat(status.health()).isEqualTo(Health.UNAVAILABLE);
        assertThat(status.quorum()).isEqualTo(new Quorum(false, null, 3, 1, 0));
        assertThat(status.problems()).startsWith("No quorum: writes need 2 of 3 servers, but a reaches only 1.");
    }

    @Test
    void serverWithoutALeaderDoesNotCountTowardsFailureTolerance() {
        peers.put(
                "10.0.0.3", Optional.of(report("c", new Replica(false, false, 5000L, 10L, null), SnapshotState.NONE)));

        ClusterStatus status = collect();

        assertThat(status.quorum()).isEqualTo(new Quorum(true, "a", 3, 3, 0));
        assertThat(status.problems()).containsExactly("Server c is running, but is not connected to the datastore.");
    }

    @Test
    void learnerDoesNotVote() {
        members.add(new Member("d", "10.0.0.4", false, true, false));
        peers.put("10.0.0.4", Optional.of(report("d", 5000)));

        assertThat(collect().quorum()).isEqualTo(new Quorum(true, "a", 3, 3, 1));
    }

    @Test
    void serverWithoutAReportIsHealthyAndHasItsNodesVersion() {
        peers.put("10.0.0.2", Optional.empty());

        ClusterStatus status = collect();

        assertThat(status.health()).isEqualTo(Health.HEALTHY);
        assertThat(status.servers())
                .contains(new ClusterStatus.Server("b", "10.0.0.2", "follower", true, "v0", null, null));
    }

    @Test
    void laggingReplicaIsAProblem() {
        peers.put("10.0.0.3", Optional.of(report("c", 1000)));

        assertThat(collect().problems()).containsExactly("The replica of server c is 4000 entries behind.");
    }

    @Test
    void largestReplicaIsComparedWithTheQuota() {
        peers.put("10.0.0.3", Optional.of(report("c", new Replica(false, true, 5000L, 85L, null), SnapshotState.NONE)));

        assertThat(collect().problems()).containsExactly("The datastore uses 85% of its quota.");
    }

    @Test
    void alarmMakesTheClusterUnavailable() {
        usage = new Usage(10L, 100L, List.of(Usage.NO_SPACE));

        assertThat(collect().health()).isEqualTo(Health.UNAVAILABLE);
    }

    @Test
    void nodeThatIsNotReadyIsAProblem() {
        nodes.add(new NodeState(
                "till",
                "10.0.0.9",
                false,
                false,
                "",
                List.of(),
                "v1",
                null,
                List.of(),
                List.of(),
                new NodeState.Host("", "", "")));

        assertThat(collect().problems()).containsExactly("Node till is not ready.");
    }

    @Test
    void firstNodesThatAreNotReadyHaveTheMessageOfTheirCondition() {
        for (int i = 0; i < 7; i++) {
            nodes.add(new NodeState(
                    "n" + i,
                    "",
                    false,
                    false,
                    "Kubelet stopped posting node status.",
                    List.of(),
                    "v1",
                    null,
                    List.of(),
                    List.of(),
                    new NodeState.Host("", "", "")));
        }

        assertThat(collect().problems())
                .hasSize(6)
                .startsWith(
                        "Node n0 is not ready: its host is off or disconnected, its service is stopped, or it reaches no server.")
                .endsWith("In total, 7 nodes are not ready.");
    }

    @Test
    void renamedHostIsToldHowToGetItsVolumesBack() {
        var before = new NodeState.Host("m", "2027-01-01T00:00:00Z", "2027-03-01T08:00:00Z");
        var after = new NodeState.Host("m", "2027-03-01T08:02:00Z", "2027-03-01T08:03:00Z");
        String silent = "Kubelet stopped posting node status.";
        nodes.add(new NodeState("till", "", false, false, silent, List.of(), "v1", null, List.of(), List.of(), before));
        nodes.add(new NodeState("clone", "", true, false, "", List.of(), "v1", null, List.of(), List.of(), before));
        assertThat(collect().problems()).singleElement().asString().contains("its host is off");

        nodes.add(new NodeState("shop", "", true, false, "", List.of(), "v1", null, List.of(), List.of(), after));

        assertThat(collect().problems()).singleElement().asString().contains("runs as node shop", "--node-name till");
    }

    @Test
    void brokenTaskOfAnotherServerIsAProblem() {
        peers.put(
                "10.0.0.2", Optional.of(withTasks(report("b", 5000), List.of(task(State.RETRYING), task(State.HUNG)))));

        ClusterStatus status = collect();

        assertThat(status.health()).isEqualTo(Health.DEGRADED);
        assertThat(status.problems())
                .containsExactly("A background task of server b is broken: example: hung for 12s: a reason.");
        assertThat(StatusJson.read(StatusJson.write(status))).isEqualTo(status);
    }

    @Test
    void retryingTaskIsListedButIsNotAProblem() {
        self = withTasks(self, List.of(task(State.HEALTHY), task(State.RETRYING)));

        ClusterStatus status = collect();

        assertThat(status.health()).isEqualTo(Health.HEALTHY);
        assertThat(status.servers().getFirst().tasks())
                .containsExactly(new ClusterStatus.Task("example", "retrying", "example: retrying for 12s: a reason"));
    }

    @Test
    void manyTasksHideNeitherALostQuorumNorABrokenTask() {
        List<TaskHealth> tasks = new ArrayList<>(Collections.nCopies(100, task(State.RETRYING)));
        tasks.addAll(Collections.nCopies(10, task(State.FAILED)));
        self = withTasks(self, tasks);
        peers.clear();
        outage = "no quorum";

        assertThat(collect().problems())
                .hasSize(7)
                .startsWith("No quorum: writes need 2 of 3 servers, but a reaches only 1.")
                .endsWith("More background tasks of server a are broken.");
    }

    @Test
    void aMemberThatWasResetIsNoPartOfTheQuorum() {
        self = report("a", new Replica(true, true, 5000L, 10L, null, "aa"), SnapshotState.NONE);
        peers.put(
                "10.0.0.3",
                Optional.of(
                        ServerReport.of(report("c", new Replica(true, true, 7L, 10L, null, "bb"), SnapshotState.NONE)
                                .json())));

        assertThat(collect().quorum().reachableVoters()).isEqualTo(2);
        assertThat(collect().problemDetails()).extracting(HealthProblem::id).contains("SplitBrain/c");
    }

    @Test
    void aResetServerFindsTheFormerOnesThatHaveAQuorum() {
        self = report("a", new Replica(true, true, 5000L, 10L, null, "aa"), SnapshotState.NONE);
        nodes.add(NodeState.of(JsonMapper.shared().readTree("""
                {"metadata": {"name": "d", "labels": {"node-role.kubernetes.io/control-plane": "true"}},
                 "status": {"addresses": [{"type": "InternalIP", "address": "10.0.0.4"}]}}""")));
        peers.put(
                "10.0.0.4",
                Optional.of(report("d", new Replica(false, false, 7L, 10L, null, "bb"), SnapshotState.NONE)));
        assertThat(collect().problemDetails()).extracting(HealthProblem::id).containsExactly("NodeNotReady/d");

        peers.put(
                "10.0.0.4",
                Optional.of(report("d", new Replica(false, true, 7L, 10L, null, "bb"), SnapshotState.NONE)));
        assertThat(collect().problemDetails()).extracting(HealthProblem::id).contains("SplitBrain/d");
    }

    @Test
    void aCordonedNodeIsAdvice() {
        nodes.add(NodeState.of(JsonMapper.shared().readTree("""
                {"metadata": {"name": "till"}, "spec": {"unschedulable": true},
                 "status": {"conditions": [{"type": "Ready", "status": "True"}]}}""")));

        assertThat(collect().health()).isEqualTo(Health.HEALTHY);
        assertThat(collect().advice()).extracting(HealthProblem::id).containsExactly("NodeCordoned/till");
    }

    @Test
    void certificateThatExpiresSoonIsAProblem() {
        var expiring = new Certificate("client.crt", NOW.plus(Duration.ofDays(3)));
        self = new ServerReport(
                "a",
                "v1",
                self.replica(),
                SnapshotState.NONE,
                expiring,
                List.of(),
                new TreeMap<>(),
                List.of(),
                NO_HOST);

        assertThat(collect().problems())
                .containsExactly("Certificate client.crt on a expires at 2026-05-04T12:00:00Z.");
    }

    @Test
    void failedRestoreTestTakesPrecedenceOverALaterSuccess() {
        tested("b", "10.0.0.2", new RestoreTest(NOW.minusSeconds(60), "old", false, "wrong checksum"));
        tested("c", "10.0.0.3", new RestoreTest(NOW, "new", true, ""));

        assertThat(collect().problems()).containsExactly("The restore test of snapshot old failed: wrong checksum.");
    }

    @Test
    void skippedRestoreTestIsNotAProblem() {
        tested("b", "10.0.0.2", new RestoreTest(NOW, "new", false, true, "no disk space"));

        assertThat(collect().health()).isEqualTo(Health.HEALTHY);
    }

    @Test
    void snapshotIsOverdueOnceTheServerHadTimeToCatchUp() {
        var health = new SnapshotHealth(
                Optional.of(NOW), Optional.empty(), Optional.of(Duration.ofHours(12)), true, Optional.empty());

        self = report("a", self.replica(), SnapshotState.of(health, NOW, Duration.ofMinutes(29)));
        assertThat(collect().problems()).isEmpty();

        self = report("a", self.replica(), SnapshotState.of(health, NOW, Duration.ofMinutes(31)));
        assertThat(collect().problems())
                .containsExactly("The last two scheduled snapshots of a were not uploaded to S3.");
    }

    @Test
    void externalDatastoreNeedsOneServerAndListsEachOnce() {
        isReplicated = false;
        members.add(new Member("192.0.2.2", "192.0.2.2", false, false, false));
        peers.put("192.0.2.2", peers.get("10.0.0.2"));

        assertThat(collect().quorum()).isEqualTo(new Quorum(true, "a", 3, 3, 2));
    }

    @Test
    void statusAndReportRoundTripThroughJson() {
        tested("b", "10.0.0.2", new RestoreTest(NOW, "new", false, true, "no disk space"));
        peers.remove("10.0.0.3");
        ClusterStatus status = collect();
        ServerReport report = peers.get("10.0.0.2").orElseThrow();

        assertThat(StatusJson.read(StatusJson.write(status))).isEqualTo(status);
        assertThat(ServerReport.of(report.json())).isEqualTo(report);
    }

    @Test
    void cachedValueIsComputedAgainAfterItsLifetime() {
        var nanos = new AtomicLong();
        var value = new CachedValue<>(new AtomicLong()::incrementAndGet, Duration.ofNanos(10), nanos::get);

        assertThat(List.of(value.get(), value.get())).containsExactly(1L, 1L);
        nanos.set(10);
        assertThat(value.get()).isEqualTo(2);
    }
}
