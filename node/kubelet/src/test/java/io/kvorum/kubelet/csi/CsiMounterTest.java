package io.kvorum.kubelet.csi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSIDriverBuilder;
import io.fabric8.kubernetes.api.model.storage.TokenRequest;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import io.grpc.Status;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.desired.ClaimedVolume;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.plugin.WireMessage;
import io.kvorum.kubelet.volume.FakeClusterObjects;
import io.kvorum.kubelet.volume.FakeMounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class CsiMounterTest {
    private static final Volume INLINE = new VolumeBuilder()
            .withName("scratch")
            .withNewCsi()
            .withDriver(FakeCsiDriver.NAME)
            .endCsi()
            .build();

    @TempDir
    Path directory;

    private final FakeClusterObjects objects = new FakeClusterObjects();
    private final FakeMounts mounts = new FakeMounts();
    private final CsiDrivers drivers = new CsiDrivers();
    private NodePaths paths;
    private FakeCsiDriver driver;
    private CsiMounter volumes;

    @BeforeEach
    void aDriverThatNeedsNoAttaching() {
        paths = new NodePaths(directory, directory.resolve("kubelet"), directory, directory, directory);
        Path socket = directory.resolve("csi.sock");
        driver = new FakeCsiDriver(socket, directory.resolve("data"), mounts, Set.of(1L, 3L));
        drivers.add(FakeCsiDriver.NAME, socket);
        volumes = new CsiMounter(paths, objects, drivers, mounts, Duration.ZERO);
        settings(new CSIDriverBuilder()
                .withNewSpec()
                .withAttachRequired(false)
                .withVolumeLifecycleModes("Persistent", "Ephemeral")
                .endSpec());
    }

    private void settings(CSIDriverBuilder driver) {
        objects.storageDrivers.put(FakeCsiDriver.NAME, driver.build());
    }

    @AfterEach
    void theDriverEnds() {
        driver.close();
    }

    private static Pod pod(String uid) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName("till")
                .withUid(uid)
                .endMetadata()
                .withNewSpec()
                .withNodeName("h2")
                .withNewSecurityContext()
                .withFsGroup(2000L)
                .endSecurityContext()
                .endSpec()
                .build();
    }

    private static PersistentVolumeBuilder volume() {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName("pvc-1")
                .endMetadata()
                .withNewSpec()
                .addToCapacity("storage", new Quantity("1Gi"))
                .withAccessModes("ReadWriteOnce")
                .withMountOptions("noatime")
                .withNewCsi()
                .withDriver(FakeCsiDriver.NAME)
                .withVolumeHandle("vol-1")
                .withFsType("ext4")
                .addToVolumeAttributes("server", "nas")
                .endCsi()
                .endSpec();
    }

    private static ClaimedVolume claimed(PersistentVolumeBuilder volume) {
        return new ClaimedVolume(
                new PersistentVolumeClaimBuilder()
                        .withNewMetadata()
                        .withName("orders")
                        .endMetadata()
                        .withNewStatus()
                        .addToCapacity("storage", new Quantity("1Gi"))
                        .endStatus()
                        .build(),
                volume.build());
    }

    private Path target(String uid) {
        return paths.pod(uid).resolve("volumes/kubernetes.io~csi/pvc-1/mount");
    }

    @Test
    void aVolumeIsStagedOnceAndPublishedForEachPod() throws IOException {
        assertThat(volumes.mount(pod("a"), claimed(volume()), false).path()).isEqualTo(target("a"));
        volumes.mount(pod("b"), claimed(volume()), true);

        WireMessage request = driver.last.get("NodePublishVolume");
        assertThat(request.text(4)).isEqualTo(target("b").toString());
        assertThat(request.flag(6)).isTrue();
        assertThat(request.map(8)).isEqualTo(Map.of("server", "nas"));
        WireMessage access = request.message(5).orElseThrow();
        assertThat(access.message(2).orElseThrow().text(1)).isEqualTo("ext4");
        assertThat(access.message(2).orElseThrow().texts(2)).containsExactly("noatime");
        assertThat(access.message(3).orElseThrow().number(1)).isEqualTo(1);

        driver.calls.clear();
        volumes.release("a");
        assertThat(driver.calls).containsExactly("NodeUnpublishVolume vol-1");
        volumes.release("b");
        assertThat(driver.calls).endsWith("NodeUnpublishVolume vol-1", "NodeUnstageVolume vol-1");
        assertThat(mounts.below(directory)).isEmpty();
        assertThat(directory.resolve("data/vol-1")).isDirectory();
    }

    @Test
    void aRestartedKubeletReleasesVolumesMountedEarlier() throws IOException {
        volumes.mount(pod("a"), claimed(volume()), false);

        CsiMounter later = new CsiMounter(paths, objects, drivers, mounts, Duration.ZERO);
        later.release("a");

        assertThat(driver.calls).endsWith("NodeUnpublishVolume vol-1", "NodeUnstageVolume vol-1");
        assertThat(mounts.below(directory)).isEmpty();
    }

    @Test
    void aPartiallyMountedVolumeIsReleased() throws IOException {
        driver.rejections.put("NodePublishVolume", Status.INTERNAL.withDescription("no route to nas"));

        assertThatThrownBy(() -> volumes.mount(pod("a"), claimed(volume()), false))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("no route to nas");
        volumes.release("a");

        assertThat(driver.calls).endsWith("NodeUnpublishVolume vol-1", "NodeUnstageVolume vol-1");
    }

    /** After a power failure nothing is mounted, and K3s's files may be empty or full of zeros. */
    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0\0", "{}"})
    void aRecordCorruptedByAPowerFailureBlocksNothing(String text) throws IOException {
        Path damaged = damagedRecord("old", "pvc-0", text);
        Files.createDirectories(damaged.resolveSibling("mount"));
        volumes.mount(pod("a"), claimed(volume()), false);

        assertThat(new VolumesInUse(paths).names()).isEmpty();
        volumes.release("a");
        assertThat(driver.calls).endsWith("NodeUnpublishVolume vol-1", "NodeUnstageVolume vol-1");
        driver.calls.clear();
        volumes.release("old");
        assertThat(driver.calls).isEmpty();
        assertThat(damaged.getParent()).isEmptyDirectory();
    }

    private Path damagedRecord(String uid, String volume, String text) throws IOException {
        Path record = paths.pod(uid).resolve("volumes/kubernetes.io~csi/%s/vol_data.json".formatted(volume));
        Files.createDirectories(record.getParent());
        Files.writeString(record, text);
        return record;
    }

    @Test
    void aVolumeWithACorruptRecordIsReleasedUsingTheNodeRecord() throws IOException {
        volumes.mount(pod("a"), claimed(volume()), false);
        damagedRecord("a", "pvc-1", "");

        volumes.release("a");

        assertThat(driver.calls).endsWith("NodeUnpublishVolume vol-1", "NodeUnstageVolume vol-1");
        assertThat(mounts.below(directory)).isEmpty();
    }

    @Test
    void aMountWithoutARecordIsKept() throws IOException {
        Path record = damagedRecord("old", "pvc-0", "");
        mounts.bind(directory, record.resolveSibling("mount"), false);

        assertThatThrownBy(() -> volumes.release("old")).hasMessageContaining(record.toString());
    }

    @Test
    void releasingAVolumeWaitsForItsDriver() throws IOException {
        volumes.mount(pod("a"), claimed(volume()), false);
        drivers.remove(FakeCsiDriver.NAME);

        assertThatThrownBy(() -> volumes.release("a")).hasMessageContaining(FakeCsiDriver.NAME);
        assertThat(mounts.isMounted(target("a"))).isTrue();
        assertThatThrownBy(() -> volumes.mount(pod("b"), claimed(volume()), false))
                .hasMessageContaining("not registered on this node");
    }

    @Test
    void anAttachingDriverReceivesThePublishContext() throws IOException {
        objects.storageDrivers.clear();
        assertThatThrownBy(() -> volumes.mount(pod("a"), claimed(volume()), false))
                .hasMessageContaining("not been attached to node h2");

        String name = CsiVolume.of(volume().build(), false).attachmentName("h2");
        objects.attachments.put(
                name,
                new VolumeAttachmentBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .withNewStatus()
                        .withAttached(true)
                        .addToAttachmentMetadata("device", "/dev/sdx")
                        .endStatus()
                        .build());
        volumes.mount(pod("a"), claimed(volume()), false);

        assertThat(driver.last.get("NodeStageVolume").map(2)).isEqualTo(Map.of("device", "/dev/sdx"));
        assertThat(new VolumesInUse(paths).names())
                .containsExactly("kubernetes.io/csi/" + FakeCsiDriver.NAME + "^vol-1");
        volumes.release("a");
        assertThat(new VolumesInUse(paths).names()).isEmpty();
    }

    @Test
    void aDriverReceivesPodInfoAndTokensOnRequest() throws IOException {
        settings(new CSIDriverBuilder()
                .withNewSpec()
                .withAttachRequired(false)
                .withPodInfoOnMount(true)
                .withTokenRequests(new TokenRequest("vault", null))
                .withRequiresRepublish(true)
                .endSpec());
        objects.secrets.put(
                "nas-login", new SecretBuilder().addToData("user", "c2hvcA==").build());
        ClaimedVolume volume = claimed(volume().editSpec()
                .editCsi()
                .withNewNodePublishSecretRef("nas-login", "shop")
                .endCsi()
                .endSpec());

        volumes.mount(pod("a"), volume, false);

        WireMessage request = driver.last.get("NodePublishVolume");
        assertThat(request.map(7)).isEqualTo(Map.of("user", "shop"));
        assertThat(request.map(8))
                .containsEntry("csi.storage.k8s.io/pod.name", "till")
                .containsEntry("csi.storage.k8s.io/ephemeral", "false")
                .containsEntry("server", "nas");
        assertThat(request.map(8).get("csi.storage.k8s.io/serviceAccount.tokens"))
                .startsWith("{\"vault\":{\"token\":\"token of default\"");
        driver.calls.clear();
        volumes.refresh(pod("a"), volume, false);
        assertThat(driver.calls).containsExactly("NodePublishVolume vol-1");
    }

    @Test
    void inlineVolumeIsPublishedWithoutStaging() throws IOException {
        Path place = volumes.mountInline(pod("a"), INLINE).path();

        assertThat(place).isEqualTo(paths.pod("a").resolve("volumes/kubernetes.io~csi/scratch/mount"));
        assertThat(driver.calls).hasSize(1).first().asString().startsWith("NodePublishVolume csi-");
        volumes.release("a");
        assertThat(driver.calls).hasSize(2);
        assertThat(place).doesNotExist();
    }

    @Test
    void aBlockDeviceIsPublishedOutsideThePodDirectory() throws IOException {
        ClaimedVolume block =
                claimed(volume().editSpec().withVolumeMode("Block").endSpec());

        CsiMounter.MountedVolume place = volumes.mount(pod("a"), block, false);

        assertThat(place.path()).isEqualTo(paths.plugins().resolve("kubernetes.io/csi/volumeDevices/publish/pvc-1/a"));
        assertThat(place.isForGroup()).isFalse();
        WireMessage access = driver.last.get("NodeStageVolume").message(4).orElseThrow();
        assertThat(access.message(1)).isPresent();
        assertThat(access.message(2)).isEmpty();

        volumes.release("a");
        assertThat(driver.calls).endsWith("NodeUnpublishVolume vol-1", "NodeUnstageVolume vol-1");
        assertThat(place.path()).doesNotExist();
    }

    @Test
    void fsGroupIsAppliedAccordingToTheDriversPolicy() throws IOException {
        assertThat(volumes.mount(pod("a"), claimed(volume()), false).isForGroup())
                .isTrue();
        ClaimedVolume shared =
                claimed(volume().editSpec().withAccessModes("ReadWriteMany").endSpec());
        assertThat(volumes.mount(pod("b"), shared, false).isForGroup()).isFalse();

        settings(new CSIDriverBuilder()
                .withNewSpec()
                .withAttachRequired(false)
                .withFsGroupPolicy("File")
                .endSpec());
        assertThat(volumes.mount(pod("c"), shared, false).isForGroup()).isTrue();
    }

    @Test
    void volumeIsExpandedWhileThePodRuns() throws IOException {
        volumes.mount(pod("a"), claimed(volume()), false);
        assertThat(driver.calls).doesNotContain("NodeExpandVolume vol-1");

        volumes.refresh(
                pod("a"),
                claimed(volume().editSpec()
                        .addToCapacity("storage", new Quantity("2Gi"))
                        .endSpec()),
                false);

        WireMessage request = driver.last.get("NodeExpandVolume");
        assertThat(request.message(3).orElseThrow().number(1)).isEqualTo(2L << 30);
        assertThat(objects.toldCapacities).containsEntry("orders", new Quantity("2Gi"));
    }

    @Test
    void aDirectoryThatTheDriverLeftNonEmptyIsNotDeleted() throws IOException {
        volumes.mount(pod("a"), claimed(volume()), false);
        Files.createFile(target("a").resolve("orders.db"));

        assertThatThrownBy(() -> volumes.release("a")).isInstanceOf(IOException.class);

        assertThat(target("a").resolve("orders.db")).exists();
    }
}
