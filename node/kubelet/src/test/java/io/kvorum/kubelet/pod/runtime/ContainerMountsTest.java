package io.kvorum.kubelet.pod.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.cri.runtime.Mount;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.CsiDrivers;
import io.kvorum.kubelet.csi.CsiMounter;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.meter.VolumeMeters;
import io.kvorum.kubelet.volume.FakeClusterObjects;
import io.kvorum.kubelet.volume.FakeImageVolumes;
import io.kvorum.kubelet.volume.FakeMounts;
import io.kvorum.kubelet.volume.PodVolumes;
import io.kvorum.kubelet.volume.PreparedVolume;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerMountsTest {
    @TempDir
    Path directory;

    private boolean runtimeIsNew;

    private static Container container(String recursiveReadOnly) {
        return new ContainerBuilder()
                .withName("main")
                .addNewVolumeMount()
                .withName("settings")
                .withMountPath("/etc/settings")
                .withRecursiveReadOnly(recursiveReadOnly)
                .endVolumeMount()
                .build();
    }

    @Test
    void readOnlyVolumeIsMountedReadOnlyEvenIfTheVolumeMountIsWritable() {
        assertThat(mount(container(null), new PreparedVolume(directory, true, true))
                        .getReadonly())
                .isTrue();
    }

    @Test
    void aRecursiveReadOnlyMountIsRejectedIfTheRuntimeLacksSupport() {
        PreparedVolume volume = new PreparedVolume(directory, false, true);
        assertThatThrownBy(() -> mount(container("Enabled"), volume))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("recursiveReadOnly");
        assertThat(mount(container("IfPossible"), volume).getRecursiveReadOnly())
                .isFalse();

        runtimeIsNew = true;
        assertThat(mount(container("Enabled"), volume).getRecursiveReadOnly()).isTrue();
    }

    @Test
    void aContainerDoesNotRestartWithoutItsVolumeDirectory() {
        Path gone = directory.resolve("usb/pvc-1");

        assertThatThrownBy(() -> mount(container(null), new PreparedVolume(gone, false, true)))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining(gone + ", no longer exists on this node");
    }

    private Mount mount(Container container, PreparedVolume volume) {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .endMetadata()
                .withNewSpec()
                .withContainers(container)
                .endSpec()
                .build();
        NodePaths paths = new NodePaths(directory, directory, directory, directory, directory);
        FakeClusterObjects objects = new FakeClusterObjects();
        FakeMounts mounts = new FakeMounts();
        CsiMounter ofDrivers = new CsiMounter(paths, objects, new CsiDrivers(), mounts, Duration.ZERO);
        PodVolumes volumes = new PodVolumes(
                paths,
                objects,
                new PodVolumes.Sources(ofDrivers, new FakeImageVolumes(mounts), new VolumeMeters()),
                mounts,
                InstantSource.system());
        return new ContainerMounts(volumes, directory, () -> runtimeIsNew)
                .of(pod, container, 0, new TreeMap<>(Map.of("settings", volume)), Map.of())
                .getFirst();
    }
}
