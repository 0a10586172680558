package io.kvorum.status.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.HealthProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

class ClaimMonitorTest {
    private static final String COMMAND = "`k3s backup restore --claim shop/db`";

    private final FakeObjects objects = new FakeObjects();
    private Duration now = Duration.ZERO;
    private final ClaimMonitor monitor = new ClaimMonitor(objects, () -> now.toNanos());

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rancher.io/local-path | Delete | true  | kept for up to seven days; restore it with `k3s backup restore --claim shop/db`
            kvorum.io/replicated  | Delete | true  | kept for up to seven days; restore it with `k3s backup restore --claim shop/db`
            rancher.io/local-path | Delete | false | The data is then erased. Run `k3s backup save` now
            rancher.io/local-path | Retain | true  | remove spec.claimRef.uid from the PersistentVolume pv
            nfs.csi.k8s.io        | Delete | true  | reclaim policy to Retain now
            """)
    void aTerminatingClaimInUseIsCriticalAndSaysWhatHappensToItsData(
            String provisioner, String policy, String isKept, String advice) throws Exception {
        volume(policy)
                .withObject("/metadata/annotations")
                .put("pv.kubernetes.io/provisioned-by", provisioner)
                .put("kvorum.io/keep-deleted", isKept);
        ObjectNode claim = claim();
        pod("a", "db");
        assertThat(after(600)).isEmpty();

        delete(claim);

        assertThat(after(19)).isEmpty();
        assertThat(after(1)).singleElement().satisfies(problem -> {
            assertThat(problem.id()).isEqualTo("ClaimTerminating/shop/db");
            assertThat(problem.severity()).isEqualTo(HealthProblem.Severity.CRITICAL);
            assertThat(problem.message()).contains("pod db-0 still uses it", advice);
        });
    }

    @Test
    void aClaimWhosePodIsDeletedTooOrHasEndedOrNeverStartedIsNoProblem() throws Exception {
        delete(claim());

        delete(pod("a", "db"));
        assertThat(after(600)).isEmpty();
        pod("a", "db").withObject("/status").put("phase", "Succeeded");
        assertThat(after(600)).isEmpty();
        pod("", "db");
        assertThat(after(600)).isEmpty();
    }

    @Test
    void aMissingClaimNamesTheRestoreUntilItExists() throws Exception {
        pod("", "db");

        assertThat(after(59)).isEmpty();
        assertThat(after(1)).singleElement().satisfies(problem -> {
            assertThat(problem.id()).isEqualTo("ClaimLost/shop/db");
            assertThat(problem.message()).contains("does not exist", COMMAND);
        });
        claim();
        assertThat(after(0)).isEmpty();
    }

    @Test
    void aRetainedVolumeIsPreferredToARestore() throws Exception {
        pod("", "db");
        volume("Retain");

        assertThat(after(60).getFirst().message())
                .contains("PersistentVolume pv")
                .doesNotContain(COMMAND);
    }

    @Test
    void aClaimWithoutItsVolumeNamesTheRestore() throws Exception {
        pod("a", "db");
        claim().withObject("/status").put("phase", "Lost");

        assertThat(after(60).getFirst().message()).contains("has lost its volume", COMMAND);
    }

    @Test
    void textThatIsNoNameNeverGetsIntoACommand() throws Exception {
        pod("", "db; reboot");

        assertThat(after(600)).isEmpty();
    }

    @Test
    void theProblemOfAWorkloadWithoutItsClaimNamesTheRestore() throws Exception {
        objects.workload("statefulsets", "shop/db", "", 1);
        pod("", "db");
        var availability = new Availability(
                WorkloadObjects.reader(objects).call(), Set.of(), Set.of(), Instant.EPOCH.plusSeconds(60));

        assertThat(new WorkloadMonitor(() -> 0).check(availability).unavailable())
                .singleElement()
                .satisfies(workload -> assertThat(workload.cause()).contains("pod db-0 needs the claim", COMMAND));
    }

    @Test
    void aClaimWithANewVolumeNamesTheRestoreWhileItsDeletedOneIsKept() throws Exception {
        ObjectNode annotations = volume("Delete")
                .withObject("/metadata/annotations")
                .put("pv.kubernetes.io/provisioned-by", "rancher.io/local-path");
        assertThat(recreated("shop/db")).isEmpty();
        claim();

        assertThat(recreated("shop/other")).isEmpty();
        assertThat(recreated("shop/db", "shop/db"))
                .singleElement()
                .satisfies(problem ->
                        assertThat(problem.message()).contains("k3s backup restore --claim shop/db --replace"));
        annotations.put("kvorum.io/data-origin", "pvc-previous");
        assertThat(recreated("shop/db")).isEmpty();
    }

    private List<HealthProblem> recreated(String... kept) throws Exception {
        return ClaimMonitor.recreated(WorkloadObjects.reader(objects).call(), Stream.of(kept));
    }

    /** Returns the problems when the current objects have lasted for this time. */
    private List<HealthProblem> after(int seconds) throws Exception {
        var _ = monitor.check();
        now = now.plusSeconds(seconds);
        return monitor.check();
    }

    private ObjectNode pod(String node, String claim) {
        ObjectNode pod = objects.pod("shop/db-0", "db", node, node.isEmpty() ? Instant.EPOCH : null);
        pod.withArray("/spec/volumes")
                .addObject()
                .putObject("persistentVolumeClaim")
                .put("claimName", claim);
        return pod;
    }

    private ObjectNode claim() {
        ObjectNode claim = objects.workload("persistentvolumeclaims", "shop/db", "", 0);
        claim.withObject("/spec").put("volumeName", "pv");
        return claim;
    }

    private ObjectNode volume(String policy) {
        ObjectNode volume = objects.workload("persistentvolumes", "/pv", "", 0);
        volume.withObject("/spec")
                .put("persistentVolumeReclaimPolicy", policy)
                .putObject("claimRef")
                .put("namespace", "shop")
                .put("name", "db");
        return volume;
    }

    private static void delete(ObjectNode object) {
        object.withObject("/metadata").put("deletionTimestamp", Instant.EPOCH.toString());
    }
}
