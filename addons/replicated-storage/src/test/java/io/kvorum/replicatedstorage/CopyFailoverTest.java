package io.kvorum.replicatedstorage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.informer.Informers;
import io.kvorum.replication.Copy;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.NodeStorage;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.ReplicationJson;
import io.kvorum.replication.VolumeRecord;
import io.kvorum.replication.VolumeSpec;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyFailoverTest {
    private final MemoryApi server = new MemoryApi(InstantSource.system());
    private final ObjectApi api = new ObjectApi(Clients.inProcess(server, List.of()));
    private final Informers informers = new Informers(api.client());
    private final StorageContext context =
            StorageContext.of(api, new EventRecorder(api, "test", "test", InstantSource.system()), informers);
    private final AtomicLong nanos = new AtomicLong();
    private final CopyFailover failover =
            new CopyFailover(context, FailoverRules.of(informers), new Random(1), nanos::get);

    @BeforeEach
    void addNodes() throws InterruptedException {
        addNode("a", "True", 100);
        addNode("spare", "True", 50);
        addNode("full", "True", 1);
        addNode("cordoned", "True", 1);
        addNode("down", "Unknown", 200);
        assertThat(informers.start(Duration.ofSeconds(30))).isTrue();
    }

    private void addNode(String name, String ready, long freeBytes) {
        api.create(new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .addToAnnotations(
                        NodeStorage.ANNOTATION,
                        ReplicationJson.write(
                                new NodeStorage("", new TreeMap<>(Map.of("", freeBytes)), null, List.of(), null, null)))
                .endMetadata()
                .withNewSpec()
                .withUnschedulable(name.equals("cordoned"))
                .endSpec()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready)
                .endCondition()
                .endStatus()
                .build());
    }

    @AfterEach
    void stop() {
        context.events().close();
        informers.close();
        api.client().close();
        server.shutDown();
    }

    private static ReplicatedVolume volume(String owner, String peer, Copy.State state) {
        var record = VolumeRecord.of(List.of(
                new Copy("a".repeat(16), owner, Copy.State.CURRENT, false),
                new Copy("b".repeat(16), peer, state, false)));
        var spec = new VolumeSpec(new VolumeSpec.Storage(17_000, "", 1), 10, VolumeSpec.Placement.NONE, 0, "", false);
        return new ReplicatedVolume("volume", record, spec, new ReplicatedVolume.Reports(new TreeMap<>()), false)
                .with(
                        record.owner().id(),
                        new CopyReport(CopyReport.Activity.MOUNTED, 0, "", CopyReport.NONE.results()));
    }

    private VolumeSpec.Placement after(int minutes, ReplicatedVolume volume, Pod... pods) {
        nanos.addAndGet(Duration.ofMinutes(minutes).toNanos());
        return failover.reconcile(volume, ClassSettings.of(ClassSettings.standardClass()), List.of(pods));
    }

    @ParameterizedTest
    @CsvSource({"down, STALE, 30", "deleted, STALE, 1", "down, NEW, 1", "full, NEW, 30"})
    void anAbsentCopyIsReplacedOnANodeWithSpace(String node, Copy.State state, int minutes) {
        ReplicatedVolume volume = volume("a", node, state);
        after(0, volume);

        assertThat(after(minutes - 1, volume).replacement()).isNull();
        assertThat(after(1, volume).replacement().node()).isEqualTo("spare");
    }

    @Test
    void anOwnerWhoseDiskHangsIsLostOnlyIfItsPeerCanTakeOver() {
        var hung = new CopyReport(CopyReport.Activity.STOPPED, 0, "", CopyReport.NONE.results(), true);
        ReplicatedVolume volume = volume("a", "spare", Copy.State.CURRENT).with("a".repeat(16), hung);

        assertThat(after(0, volume).lostNode()).isEqualTo("a");
        assertThat(after(9, volume.with("b".repeat(16), hung)).lostNode()).isEmpty();
        assertThat(after(9, volume("a", "spare", Copy.State.STALE).with("a".repeat(16), hung))
                        .lostNode())
                .isEmpty();
    }

    @Test
    void aStaleCopyIsNeitherReplacedNorPromotedWhileItsOwnerIsDown() {
        after(0, volume("down", "a", Copy.State.JOINING));

        assertThat(after(600, volume("down", "a", Copy.State.JOINING))).isEqualTo(VolumeSpec.Placement.NONE);
    }

    @Test
    void anUnreachableOwnerLosesTheVolumeAfterAMinute() {
        assertThat(after(0, volume("down", "a", Copy.State.CURRENT)).lostNode()).isEmpty();
        assertThat(after(1, volume("down", "a", Copy.State.CURRENT)).lostNode()).isEqualTo("down");
    }

    @Test
    void onlyPodsThatAControllerReplacesAreDeletedFromAStaleNode() {

        after(
                0,
                volume("a", "down", Copy.State.STALE),
                pod("fenced", "down", true),
                pod("bare", "down", false),
                pod("serving", "a", true));

        assertThat(api.client().pods().inNamespace("default").list().getItems())
                .extracting(pod -> pod.getMetadata().getName())
                .containsOnly("bare", "serving");
    }

    @Test
    void aPodWithAHostPathStaysAndTheVolumeReturnsToIt() {
        Pod pod = new PodBuilder(pod("till", "down", true))
                .editSpec()
                .addNewVolume()
                .withName("logs")
                .withNewHostPath("/srv/till", "")
                .endVolume()
                .addNewContainer()
                .addNewVolumeMount()
                .withName("logs")
                .endVolumeMount()
                .endContainer()
                .endSpec()
                .build();
        after(0, volume("a", "spare", Copy.State.CURRENT), pod);
        after(0, volume("a", "down", Copy.State.STALE), pod);

        assertThat(after(600, volume("a", "down", Copy.State.STALE), pod).replacement())
                .isNull();
        assertThat(api.client().pods().inNamespace("default").list().getItems()).hasSize(1);
        assertThat(after(1, volume("a", "down", Copy.State.CURRENT), pod).podNode())
                .isEqualTo("down");
    }

    @ParameterizedTest
    @CsvSource({
        "cordoned, a, CURRENT, cordoned, true, a",
        "a, cordoned, CURRENT, cordoned, true, a",
        "cordoned, a, CURRENT, cordoned, false, cordoned",
        "cordoned, a, JOINING, cordoned, true, cordoned",
        "cordoned, down, CURRENT, cordoned, true, cordoned",
        "spare, a, CURRENT, spare, true, spare"
    })
    void onlyADrainMovesTheVolumeAheadOfItsPod(
            String owner, String peer, Copy.State state, String node, boolean isDeleting, String expected) {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withDeletionTimestamp(isDeleting ? "2026-01-01T00:00:00Z" : null)
                .endMetadata()
                .withNewSpec()
                .withNodeName(node)
                .endSpec()
                .build();

        assertThat(after(0, volume(owner, peer, state), pod).podNode()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "cordoned, Succeeded, false, 0",
        "cordoned, Failed, true, 1",
        "cordoned, Running, true, 1",
        "spare, Succeeded, false, 1"
    })
    void aDrainedPodIsDeletedOnceItsContainersHaveEnded(String node, String phase, boolean isRunning, int remaining) {
        Pod pod = new PodBuilder(pod("db-0", node, true))
                .editMetadata()
                .withDeletionTimestamp("2026-01-01T00:00:00Z")
                .endMetadata()
                .editOrNewStatus()
                .withPhase(phase)
                .addNewContainerStatus()
                .withNewState()
                .withRunning(isRunning ? new ContainerStateRunning() : null)
                .endState()
                .endContainerStatus()
                .endStatus()
                .build();

        after(0, volume(node, "a", Copy.State.CURRENT), pod);

        assertThat(api.client().pods().inNamespace("default").list().getItems()).hasSize(remaining);
    }

    @Test
    void anUnusedVolumeStaysOnACordonedNode() {
        assertThat(after(0, volume("cordoned", "a", Copy.State.CURRENT)).podNode())
                .isEmpty();
    }

    private Pod pod(String name, String node, boolean hasController) {
        api.createIfAbsent(new NamespaceBuilder()
                .withNewMetadata()
                .withName("default")
                .endMetadata()
                .build());
        return api.create(new PodBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .addNewOwnerReference()
                .withUid("set")
                .withController(hasController)
                .endOwnerReference()
                .endMetadata()
                .withNewSpec()
                .withNodeName(node)
                .endSpec()
                .withNewStatus()
                .withPhase("Running")
                .endStatus()
                .build());
    }
}
