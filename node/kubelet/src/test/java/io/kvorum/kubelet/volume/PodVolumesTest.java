package io.kvorum.kubelet.volume;

import static io.kvorum.kubelet.volume.VolumeFixture.pod;
import static io.kvorum.kubelet.volume.VolumeFixture.volume;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.kvorum.kubelet.desired.SetupFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodVolumesTest {
    private static final Volume SECRET =
            volume().withNewSecret().withSecretName("keys").endSecret().build();
    private static final Volume CONFIG_MAP =
            volume().withNewConfigMap().withName("settings").endConfigMap().build();

    @TempDir
    Path directory;

    private VolumeFixture node;

    @BeforeEach
    void aNode() {
        node = new VolumeFixture(directory);
    }

    @Test
    void volumesFromTheApiAreAlwaysReadOnly() {
        assertThat(List.of(
                        CONFIG_MAP,
                        SECRET,
                        volume().withNewDownwardAPI().endDownwardAPI().build(),
                        volume().withNewProjected().endProjected().build()))
                .allSatisfy(volume -> assertThat(node.begin(volume).readOnly()).isTrue());
    }

    @Test
    void secretsAreHeldInMemoryAndNeverSwapped() {
        Path place = node.begin(SECRET).path();

        assertThat(node.mounts.tmpfs.get(place).swappable()).isFalse();
        assertThat(place.resolve("a")).hasContent("1");
    }

    @Test
    void configMapsAreNotTreatedAsSecrets() {
        node.begin(CONFIG_MAP);

        assertThat(node.mounts.tmpfs).isEmpty();
    }

    @Test
    void onDiskSecretsOfAnEarlierVersionAreStillUpdatedForRunningContainers() throws IOException {
        Path place = plainFilesOfBefore();
        node.objects.secrets.put(
                "keys", new SecretBuilder().addToData("a", "Mg==").build());

        node.refresh(pod(SECRET).build());

        assertThat(place.resolve("a")).hasContent("2");
        assertThat(node.mounts.tmpfs).isEmpty();
    }

    @Test
    void secretsThatAnEarlierVersionWroteToDiskAreRemovedWhenThePodRestarts() throws IOException {
        Path place = plainFilesOfBefore();
        Path leftover = Files.writeString(place.resolve("leftover"), "secret");

        node.begin(SECRET);

        assertThat(leftover).doesNotExist();
        assertThat(node.mounts.tmpfs).containsKey(place);
    }

    /** The disk contents if no tmpfs was mounted before the files were written. */
    private Path plainFilesOfBefore() {
        Path place = node.begin(SECRET).path();
        node.mounts.unmount(place);
        return place;
    }

    @Test
    void aBlockDeviceThatIsNotAClaimIsRejected() {
        Pod pod = pod(SECRET)
                .editSpec()
                .editFirstContainer()
                .addNewVolumeDevice("/dev/raw", "v")
                .endContainer()
                .endSpec()
                .build();

        assertThatThrownBy(() -> node.begin(pod))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("container \"main\" uses volume \"v\" as a block device");
    }

    @Test
    void anUnsupportedProjectedSourceIsRejected() {
        Volume bundle = volume().withNewProjected()
                .addNewSource()
                .withNewClusterTrustBundle()
                .withPath("ca.crt")
                .endClusterTrustBundle()
                .endSource()
                .endProjected()
                .build();

        assertThatThrownBy(() -> node.begin(bundle))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("clusterTrustBundle");
    }

    @Test
    void aContainerRestartsWithItsVolumesWhileTheApiServerIsUnreachable() {
        PreparedVolume before = node.begin(CONFIG_MAP);
        node.objects.unreachable = true;

        assertThat(node.refresh(pod(CONFIG_MAP).build())).isEqualTo(before);
    }

    @Test
    void aPodDoesNotStartWhileTheApiServerIsUnreachable() {
        node.objects.unreachable = true;

        assertThatThrownBy(() -> node.begin(CONFIG_MAP))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("no server answers");
    }

    @Test
    void tearDownUnmountsAndDeletesEverything() throws IOException {
        PreparedVolume volume = node.begin(SECRET);
        node.volumes.mountPart(volume, "a", node.paths.pod(VolumeFixture.UID).resolve("part"), false);

        node.volumes.tearDown(VolumeFixture.UID);

        assertThat(node.mounts.below(directory)).isEmpty();
        assertThat(node.paths.pods()).isEmptyDirectory();
    }

    @Test
    void anImageVolumeIsMountedOnceReadOnlyAndReleasedWithThePod() throws IOException {
        Volume image = volume().withNewImage("IfNotPresent", "models:1").build();

        PreparedVolume volume = node.begin(image);

        assertThat(volume.readOnly()).isTrue();
        assertThat(node.mounts.shares).containsEntry(volume.path(), "overlay [models:1]");
        node.volumes.tearDown(VolumeFixture.UID);
        assertThat(node.images.released).containsExactly(VolumeFixture.UID + "/v");
        assertThat(node.paths.pods()).isEmptyDirectory();
    }

    @Test
    void aFullDiskIsReportedForThePod() {
        node.images.isDiskFull = true;

        assertThatThrownBy(() -> node.begin(
                        volume().withNewImage("IfNotPresent", "models:1").build()))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("No space left on device");
    }

    @Test
    void nothingIsDeletedUnderAnActiveMount() {
        Path place = node.begin(SECRET).path();
        node.mounts.stuck = true;

        assertThatThrownBy(() -> node.volumes.tearDown(VolumeFixture.UID)).isInstanceOf(IOException.class);

        assertThat(place.resolve("a")).hasContent("1");
    }

    @Test
    void aVolumeWhoseSourceIsDeletedKeepsItsFilesAndOthersAreStillUpdated() {
        Volume secret = new VolumeBuilder(SECRET).withName("second").build();
        Pod pod = pod(CONFIG_MAP, secret).build();
        PreparedVolume before = node.begin(pod);
        node.objects.configMaps.clear();
        node.objects.secrets.put(
                "keys", new SecretBuilder().addToData("a", "Mg==").build());

        assertThat(node.refresh(pod)).isEqualTo(before);

        assertThat(before.path().resolve("a")).hasContent("1");
        assertThat(PodVolumes.place(node.paths, pod, secret).resolve("a")).hasContent("2");
        assertThat(node.outdated)
                .singleElement()
                .extracting(SetupFailed::message)
                .asString()
                .endsWith("configmap \"settings\" not found");
    }

    @Test
    void everyMissingSourceIsReported() {
        Volume projected = volume().withName("both")
                .withNewProjected()
                .addNewSource()
                .withNewSecret()
                .withName("x")
                .endSecret()
                .endSource()
                .addNewSource()
                .withNewConfigMap()
                .withName("y")
                .endConfigMap()
                .endSource()
                .endProjected()
                .build();
        node.objects.secrets.clear();

        assertThatThrownBy(() -> node.begin(pod(projected, SECRET).build()))
                .hasMessageEndingWith("[secret \"x\" not found, configmap \"y\" not found]")
                .satisfies(failure -> assertThat(failure.getSuppressed()).hasSize(1));
    }

    @Test
    void theTypeOfAHostPathIsCheckedOnlyAtTheStart() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        assertThatThrownBy(() -> node.begin(volume().withNewHostPath(file.toString(), "DirectoryOrCreate")
                        .build()))
                .hasMessageEndingWith("is not a directory");
        Pod pod = pod(volume().withNewHostPath(file.toString(), "File").build()).build();
        node.begin(pod);
        Files.delete(file);

        assertThat(node.refresh(pod).path()).isEqualTo(file);
    }

    @Test
    void aTerminatedPodLosesItsSecretsAndEmptyDirs() throws IOException {
        Path secret = node.begin(SECRET).path();
        Path scratch =
                node.begin(volume().withNewEmptyDir().endEmptyDir().build()).path();

        node.volumes.deleteContents(VolumeFixture.UID);

        assertThat(node.mounts.below(directory)).isEmpty();
        assertThat(secret).doesNotExist();
        assertThat(scratch).doesNotExist();
    }
}
