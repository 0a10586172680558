package io.kvorum.kubelet.volume;

import static io.kvorum.kubelet.volume.VolumeFixture.pod;
import static io.kvorum.kubelet.volume.VolumeFixture.volume;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.ObjectKey;
import io.kvorum.kubelet.desired.ClaimedVolume;
import io.kvorum.kubelet.desired.SetupFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClaimedVolumesTest {
    private static final Volume CLAIMED =
            volume().withNewPersistentVolumeClaim("orders", null).build();

    @TempDir
    Path directory;

    private VolumeFixture node;
    private Path data;

    @BeforeEach
    void aNodeAndALocalVolume() {
        node = new VolumeFixture(directory);
        node.objects.nodes.put(
                "h2",
                new NodeBuilder()
                        .withNewMetadata()
                        .withName("h2")
                        .addToLabels("kubernetes.io/hostname", "h2")
                        .endMetadata()
                        .build());
        data = directory.resolve("data");
        bind(local());
    }

    private PersistentVolumeBuilder local() {
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName("disk")
                .endMetadata()
                .withNewSpec()
                .withNewLocal(null, data.toString())
                .endSpec();
    }

    private void bind(PersistentVolumeBuilder volume) {
        node.objects.claims.put(
                "orders",
                new ClaimedVolume(
                        new PersistentVolumeClaimBuilder()
                                .withNewMetadata()
                                .withNamespace("shop")
                                .withName("orders")
                                .withUid("claim-1")
                                .endMetadata()
                                .build(),
                        volume.build()));
    }

    private static PersistentVolumeBuilder onNode(PersistentVolumeBuilder volume, String name) {
        return volume.editSpec()
                .withNewNodeAffinity()
                .withNewRequired()
                .addNewNodeSelectorTerm()
                .addNewMatchExpression()
                .withKey("kubernetes.io/hostname")
                .withOperator("In")
                .withValues(name)
                .endMatchExpression()
                .endNodeSelectorTerm()
                .endRequired()
                .endNodeAffinity()
                .endSpec();
    }

    @Test
    void aVolumeWhoseDataIsOnAnotherNodeIsRejected() throws IOException {
        Files.createDirectory(data);
        bind(onNode(local(), "h1"));

        assertThatThrownBy(() -> node.begin(CLAIMED))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("persistentvolume \"disk\"")
                .hasMessageContaining("[h1]")
                .hasMessageContaining("\"h2\"");
    }

    @Test
    void aClaimsDirectoryIsKnownWhileAPodUsesIt() throws IOException {
        Files.createDirectory(data);
        node.begin(CLAIMED);
        assertThat(node.volumes.claimDirectories().all()).isEqualTo(Map.of(new ObjectKey("shop", "orders"), data));

        node.volumes.letGo(VolumeFixture.UID);
        assertThat(node.volumes.claimDirectories().all()).isEmpty();
    }

    @Test
    void aVolumeOfThisNodeIsMounted() throws IOException {
        Files.createDirectory(data);
        bind(onNode(local(), "h2"));

        assertThat(node.begin(CLAIMED)).isEqualTo(new PreparedVolume(data, false, true));
    }

    @Test
    void anAdministratorsHostPathKeepsItsSeLinuxLabel() throws IOException {
        Files.createDirectory(data);
        bind(onNode(local(), "h2")
                .editSpec()
                .withLocal(null)
                .withNewHostPath(data.toString(), "")
                .endSpec());

        assertThat(node.begin(CLAIMED).isRelabelled()).isFalse();
    }

    @Test
    void aLocalVolumesDirectoryIsNeverCreated() {
        assertThatThrownBy(() -> node.begin(CLAIMED))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining(data.toString());
        assertThat(data).doesNotExist();
    }

    @Test
    void aBlockDeviceIsPassedToContainersThatListItAsADevice() throws IOException {
        PersistentVolumeBuilder block =
                local().editSpec().withVolumeMode("Block").endSpec();
        Files.createFile(data);
        bind(block);
        Pod pod = pod(CLAIMED)
                .editSpec()
                .editFirstContainer()
                .addNewVolumeDevice("/dev/xvda", "v")
                .endContainer()
                .endSpec()
                .build();
        assertThatThrownBy(() -> node.begin(pod)).hasMessageContaining("requires the block device " + data);

        Optional<Path> device = blockDevice();
        assumeTrue(device.isPresent(), "this machine has no block device");
        bind(block.editSpec().withNewLocal(null, device.get().toString()).endSpec());

        assertThat(node.begin(pod).path()).isEqualTo(device.get());
        Pod mounting = pod(CLAIMED)
                .editSpec()
                .editFirstContainer()
                .addNewVolumeMount()
                .withName("v")
                .endVolumeMount()
                .endContainer()
                .endSpec()
                .build();
        assertThatThrownBy(() -> node.begin(mounting)).hasMessageContaining("list it in volumeDevices");
    }

    @Test
    void aReadOnlyFibreChannelDeviceRequiresAReadOnlyClaimReference() {
        bind(local().editSpec()
                .withLocal(null)
                .withVolumeMode("Block")
                .withNewFc()
                .withWwids("3600508b400105e210000900000490000")
                .withReadOnly(true)
                .endFc()
                .endSpec());

        assertThatThrownBy(() -> node.begin(CLAIMED))
                .hasMessageContaining("is a read-only block device; also set readOnly");
    }

    @Test
    void aFibreChannelVolumeWithoutADiskIsRejected() {
        bind(local().editSpec().withLocal(null).withNewFc().withLun(1).endFc().endSpec());

        assertThatThrownBy(() -> node.begin(CLAIMED)).hasMessageContaining("set wwids, or targetWWNs");
        assertThatThrownBy(() -> node.begin(volume().withNewFc().endFc().build()))
                .hasMessageContaining("set wwids, or targetWWNs");
    }

    private static Optional<Path> blockDevice() throws IOException {
        try (Stream<Path> devices = Files.list(Path.of("/dev"))) {
            return devices.filter(each -> {
                        try {
                            return !Files.isSymbolicLink(each) && HostPaths.isBlockDevice(each);
                        } catch (IOException gone) {
                            return false;
                        }
                    })
                    .findFirst();
        }
    }

    @Test
    void anNfsVolumeIsMountedWithItsMountOptions() {
        bind(local().editSpec()
                .withLocal(null)
                .withMountOptions("nfsvers=4.1")
                .withNewNfs("/orders", true, "nas")
                .endSpec());

        Path place = node.begin(CLAIMED).path();

        assertThat(node.mounts.shares).containsEntry(place, "nfs nas:/orders [nfsvers=4.1, ro]");

        node.mounts.unmount(place);
        node.refresh(pod(CLAIMED).build()); // As before a container restart.
        assertThat(node.mounts.shares).containsKey(place);
    }

    @Test
    void aHostPathVolumeIsCreatedAccordingToItsType() {
        bind(local().editSpec()
                .withLocal(null)
                .withNewHostPath(data.toString(), "DirectoryOrCreate")
                .endSpec());

        assertThat(node.begin(CLAIMED).path()).isEmptyDirectory();
    }

    @Test
    void aProvisionedDirectoryIsNotRecreated() {
        bind(local().editMetadata()
                .addToAnnotations("pv.kubernetes.io/provisioned-by", "rancher.io/local-path")
                .endMetadata()
                .editSpec()
                .withLocal(null)
                .withNewHostPath(data.toString(), "DirectoryOrCreate")
                .endSpec());

        assertThatThrownBy(() -> node.begin(CLAIMED)).hasMessageContaining("restore the data");
        assertThat(data).doesNotExist();
    }

    @Test
    void aPodDoesNotStartWithAClaimThatIsBeingDeleted() throws IOException {
        Files.createDirectory(data);
        node.objects.claims.get("orders").claim().getMetadata().setDeletionTimestamp("2026-03-01T12:00:00Z");

        assertThatThrownBy(() -> node.begin(CLAIMED)).hasMessageContaining("is being deleted");
    }

    @Test
    void aVolumeBoundToAnotherClaimIsRejected() throws IOException {
        Files.createDirectory(data);
        bind(local().editSpec()
                .withNewClaimRef()
                .withNamespace("shop")
                .withName("invoices")
                .endClaimRef()
                .endSpec());

        assertThatThrownBy(() -> node.begin(CLAIMED)).hasMessageContaining("shop/invoices");
    }

    @Test
    void volumeReservedOnlyByClaimNameIsMounted() throws IOException {
        Files.createDirectory(data);
        bind(local().editSpec()
                .withNewClaimRef()
                .withNamespace("shop")
                .withName("orders")
                .withUid("")
                .endClaimRef()
                .endSpec());

        assertThat(node.begin(CLAIMED).path()).isEqualTo(data);
    }

    @Test
    void aClaimReferencedAsReadOnlyIsReadOnly() throws IOException {
        Files.createDirectory(data);

        assertThat(node.begin(volume().withNewPersistentVolumeClaim("orders", true)
                                .build())
                        .readOnly())
                .isTrue();
    }

    @Test
    void fsGroupIsAppliedAtEachStartUnlessTheChangePolicyDiffers() throws IOException {
        Path restored = Files.writeString(Files.createDirectory(data).resolve("restored"), "1");
        node.begin(grouped("Always"));
        Files.setAttribute(restored, "unix:mode", 0600);

        node.begin(grouped("OnRootMismatch"));
        assertThat((int) Files.getAttribute(restored, "unix:mode") & 0777).isEqualTo(0600);

        node.begin(grouped(null));
        assertThat((int) Files.getAttribute(restored, "unix:mode") & 0777).isEqualTo(0660);
    }

    @Test
    void readOnlyClaimKeepsOwnerAndMode() throws IOException {
        Path key = Files.writeString(Files.createDirectory(data).resolve("key"), "1");
        Files.setAttribute(key, "unix:mode", 0600);
        Pod viewer = grouped("Always");
        viewer.getSpec().getVolumes().getFirst().getPersistentVolumeClaim().setReadOnly(true);

        node.begin(viewer);

        assertThat((int) Files.getAttribute(key, "unix:mode") & 0777).isEqualTo(0600);
    }

    private Pod grouped(String policy) throws IOException {
        int group = (int) Files.getAttribute(directory, "unix:gid");
        return pod(CLAIMED)
                .editSpec()
                .withNewSecurityContext()
                .withFsGroup((long) group)
                .withFsGroupChangePolicy(policy)
                .endSecurityContext()
                .endSpec()
                .build();
    }

    @Test
    void anEphemeralVolumeDoesNotUseAnotherOwnersClaim() throws IOException {
        Files.createDirectory(data);
        node.objects.claims.put("till-v", node.objects.claims.get("orders"));

        assertThatThrownBy(() ->
                        node.begin(volume().withNewEphemeral().endEphemeral().build()))
                .hasMessageContaining("was not created for this pod");
    }
}
