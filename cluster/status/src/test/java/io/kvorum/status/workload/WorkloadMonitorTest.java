package io.kvorum.status.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WorkloadMonitorTest {
    private Instant now = Instant.parse("2026-05-01T12:00:00Z");
    private long nanos;
    private final FakeObjects objects = new FakeObjects();
    private final WorkloadMonitor monitor = new WorkloadMonitor(() -> nanos);

    @BeforeEach
    void createAnAvailableDeployment() {
        objects.node("a", "True", now);
        objects.workload("deployments", "shop/web", "", 1);
        objects.workload("replicasets", "shop/web-1", "web", 1);
        objects.pod("shop/p", "web-1", "a", null);
    }

    @ParameterizedTest
    @CsvSource({"59, 0", "60, 1", "-5, 0", "-86400, 1"})
    void firstCallUsesTheStoredTimeUnlessItIsFarInTheFuture(int ageSeconds, int problems) throws Exception {
        objects.pod("shop/p", "web-1", "a", now.minusSeconds(ageSeconds));

        assertThat(after(0)).hasSize(problems);
    }

    @Test
    void theDeploymentOfTheBuiltInDnsNeedsNoPodUntilItsImageChanges() throws Exception {
        var dns = objects.workload("deployments", "kube-system/coredns", "", 1);
        dns.withObject("/metadata/annotations").put("kvorum.io/built-in-dns", "pause");
        var container =
                dns.withArray("/spec/template/spec/containers").addObject().put("image", "pause");
        FakeObjects.condition(dns, "Available", "False", Instant.EPOCH);
        assertThat(after(600)).isEmpty();

        container.put("image", "coredns:1");
        assertThat(after(600)).containsExactly("coredns");
    }

    @Test
    void oneAvailablePodIsEnough() throws Exception {
        objects.pod("shop/other", "web-1", "a", Instant.EPOCH);

        assertThat(after(600)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {-86_400, 86_400})
    void clockJumpAndReplacedPodsDoNotChangeTheMinuteWhilePolling(int jumpSeconds) throws Exception {
        assertThat(after(0)).isEmpty();
        objects.pod("shop/p", "web-1", "a", now);
        now = now.plusSeconds(jumpSeconds);

        for (int i = 0; i < 5; i++) {
            assertThat(after(10)).isEmpty();
            objects.pod("shop/p", "web-1", "a", now);
        }
        assertThat(after(10)).containsExactly("web");

        objects.pod("shop/p", "web-1", "a", null);
        assertThat(after(10)).isEmpty();
    }

    @Test
    void twoShortOutagesAnHourApartAreNotOneOutage() throws Exception {
        objects.pod("shop/p", "web-1", "a", now);
        assertThat(after(5)).isEmpty();

        objects.pod("shop/p", "web-1", "a", now.plusSeconds(3595));
        assertThat(after(3600)).isEmpty();
    }

    @Test
    void outageOfAnAgentCountsFromItsLastHeartbeat() throws Exception {
        Instant failure = now;
        assertThat(after(40)).isEmpty();
        objects.node("a", "Unknown", failure);

        assertThat(after(10)).isEmpty();
        assertThat(after(10)).containsExactly("web");
    }

    @Test
    void replacementPodDoesNotHideTheOutageOfASingleReplica() throws Exception {
        FakeObjects.condition(
                objects.workload("deployments", "shop/web", "", 1), "Available", "False", now.minusSeconds(90));
        objects.pod("shop/p", "web-1", "", now);

        assertThat(after(0)).containsExactly("web");
    }

    @ParameterizedTest
    @ValueSource(longs = {30, Long.MAX_VALUE})
    void terminatingPodIsNotAvailable(long graceSeconds) throws Exception {
        objects.pod("shop/p", "web-1", "a", null)
                .withObject("/metadata")
                .put("deletionTimestamp", now.toString())
                .put("deletionGracePeriodSeconds", graceSeconds);

        assertThat(after(60)).containsExactly("web");
    }

    @Test
    void onlyWorkloadsThatShouldHaveAPodCount() throws Exception {
        objects.workload("deployments", "shop/stopped", "", 0);
        objects.workload("replicasets", "shop/web-2", "web", 1);
        objects.workload("replicasets", "shop/bare", "", 1);
        objects.workload("daemonsets", "shop/no-node", "", 0);
        objects.workload("daemonsets", "shop/lost-node", "", 0)
                .putObject("status")
                .put("numberMisscheduled", 1);

        assertThat(after(0)).containsExactly("lost-node", "bare");
    }

    @Test
    void anotherNamespaceNeitherHidesNorDisplacesAWorkload() throws Exception {
        objects.pod("shop/p", "web-1", "deleted-node", null);
        objects.pod("other/p", "web-1", "a", null);
        objects.workload("deployments", "other/x", "", 1);
        objects.workload("deployments", "other/y", "", 1);

        assertThat(after(0)).containsExactly("x", "web", "y");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Unschedulable    | 0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 | Unschedulable (0/1 nodes are available: 1 node(s) were unschedulable)
            ImagePullBackOff | Head "https://a/v2/b?token=secret": 401 Unauthorized                   | ImagePullBackOff (401 Unauthorized)
            ErrImagePull     | secret                                                                 | ErrImagePull
            """)
    void theReasonOfAPodHasTheKnownCause(String reason, String message, String expected) {
        var pod = objects.pod("shop/db-1", "db", "a", now);
        pod.withObject("/status").put("reason", reason).put("message", message);

        assertThat(PodSummary.of(pod).reason()).isEqualTo(expected);
    }

    @Test
    void thePodsOfAnOperatorAreAWorkload() throws Exception {
        FakeObjects.ownedBy("Cluster", objects.pod("shop/db-1", "db", "a", now));
        assertThat(after(59)).isEmpty();
        assertThat(check(1))
                .hasToString(
                        "Report[total=2, available=1, unavailable=[Unavailable[name=Cluster shop/db, cause=pod db-1 is in state NotReady]]]");

        FakeObjects.ownedBy("Cluster", objects.pod("shop/db-2", "db", "a", null));
        assertThat(check(1)).isEqualTo(new WorkloadMonitor.Report(2, 2, List.of()));
    }

    @Test
    void anOperatorsReplicaSetsAreOneWorkloadEvenWithoutAPod() throws Exception {
        FakeObjects.ownedBy("Rollout", objects.workload("replicasets", "shop/api-1", "api", 1));
        FakeObjects.ownedBy("Rollout", objects.workload("replicasets", "shop/api-2", "api", 1));
        assertThat(after(0)).containsExactly("api");

        objects.pod("shop/q", "api-2", "a", null);
        assertThat(check(0)).isEqualTo(new WorkloadMonitor.Report(2, 2, List.of()));
    }

    @Test
    void theCopiesOfAStaticPodAreOneWorkload() throws Exception {
        objects.node("b", "True", now);
        FakeObjects.ownedBy("Node", objects.pod("shop/agent-a", "a", "a", Instant.EPOCH));
        assertThat(after(0)).containsExactly("agent");

        FakeObjects.ownedBy("Node", objects.pod("shop/agent-b", "b", "b", null));
        assertThat(check(0)).isEqualTo(new WorkloadMonitor.Report(2, 2, List.of()));
    }

    @Test
    void jobsSinglePodsAndThePodsOfDeletedControllersAreNoWorkloads() throws Exception {
        FakeObjects.ownedBy("Job", objects.pod("shop/job", "job", "a", Instant.EPOCH))
                .withObject("/spec")
                .put("restartPolicy", "OnFailure");
        objects.pod("shop/single", "", "a", Instant.EPOCH);
        objects.pod("shop/orphan", "deleted-replica-set", "a", Instant.EPOCH);
        FakeObjects.ownedBy("Cluster", objects.pod("shop/db-1", "db", "a", null))
                .withObject("/metadata")
                .put("deletionTimestamp", Instant.EPOCH.toString());

        assertThat(check(0)).isEqualTo(new WorkloadMonitor.Report(1, 1, List.of()));
    }

    @Test
    void anOperatorsPodThatWasEvictedFromAFailedNodeIsUnavailable() throws Exception {
        objects.node("b", "Unknown", Instant.EPOCH);
        FakeObjects.ownedBy("A/b\n", objects.pod("shop/db-1", "db", "b", null))
                .withObject("/metadata")
                .put("deletionTimestamp", now.toString());

        assertThat(check(0).unavailable().getFirst().name().path()).isEqualTo("A_b_/shop/db");
    }

    @ParameterizedTest
    @CsvSource({"b, Unknown, true", "'', Unknown, true", "b, False, false"})
    void aLocalVolumeOnAHostThatIsDownNamesTheRestore(String podNode, String ready, boolean isNamed) throws Exception {
        objects.node("b", ready, Instant.EPOCH);
        objects.pod("shop/p", "web-1", podNode, Instant.EPOCH)
                .withArray("/spec/volumes")
                .addObject()
                .putObject("persistentVolumeClaim")
                .put("claimName", "data");
        objects.put("persistentvolumeclaims", "shop/data", "").putObject("spec").put("volumeName", "v");
        var volume = objects.put("persistentvolumes", "/v", "");
        volume.withObject("/spec/claimRef").put("namespace", "shop").put("name", "data");
        volume.withObject("/metadata/annotations").put("local.path.provisioner/selected-node", "b");

        assertThat(check(0).unavailable().getFirst().cause().contains("`k3s backup restore --node b`"))
                .isEqualTo(isNamed);
    }

    /** Advances both clocks, and returns the names of the unavailable workloads. */
    private List<String> after(int seconds) throws Exception {
        return check(seconds).unavailable().stream()
                .map(workload -> workload.name().name())
                .toList();
    }

    private WorkloadMonitor.Report check(int seconds) throws Exception {
        now = now.plusSeconds(seconds);
        nanos += Duration.ofSeconds(seconds).toNanos();
        var availability = new Availability(WorkloadObjects.reader(objects).call(), Set.of(), Set.of(), now);
        return monitor.check(availability);
    }
}
