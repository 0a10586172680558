package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.kubelet.cgroup.CgroupFixture;
import io.kvorum.kubelet.claims.DraDrivers;
import io.kvorum.kubelet.claims.DraManager;
import io.kvorum.kubelet.claims.FakeDraDriver;
import io.kvorum.kubelet.config.IsolationSettings;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.CsiDrivers;
import io.kvorum.kubelet.csi.CsiMounter;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.meter.VolumeMeters;
import io.kvorum.kubelet.volume.FakeClusterObjects;
import io.kvorum.kubelet.volume.FakeImageVolumes;
import io.kvorum.kubelet.volume.FakeMounts;
import io.kvorum.kubelet.volume.PodVolumes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OrphanedPodsTest {
    @TempDir
    private Path directory;

    @Test
    void aPodDirectoryStaysUntilItsDevicesAreUnprepared() throws IOException {
        NodePaths paths = new NodePaths(directory, directory.resolve("kubelet"), directory, directory, directory);
        FakeClusterObjects objects = new FakeClusterObjects();
        FakeMounts mounts = new FakeMounts();
        DraDrivers drivers = new DraDrivers();
        OrphanedPods leftovers = new OrphanedPods(
                new DraManager(paths, objects, drivers, List.of()),
                new PodVolumes(
                        paths,
                        objects,
                        new PodVolumes.Sources(
                                new CsiMounter(paths, objects, new CsiDrivers(), mounts, Duration.ofMillis(1)),
                                new FakeImageVolumes(mounts),
                                new VolumeMeters()),
                        mounts,
                        InstantSource.system()),
                new CgroupFixture(directory.resolve("cgroup"), CgroupDriver.CGROUPFS).pods(IsolationSettings.DEFAULT));
        Path pod = Files.createDirectories(paths.pod("a"));
        Files.writeString(pod.resolve("resource-claims.json"), """
                [{"namespace": "default", "name": "card", "uid": "1", "drivers": ["%s"]}]
                """.formatted(FakeDraDriver.NAME));

        assertThatThrownBy(() -> leftovers.remove("a")).hasMessageContaining(FakeDraDriver.NAME + " is not registered");
        assertThat(pod).exists();

        try (FakeDraDriver _ = new FakeDraDriver(directory.resolve("dra.sock"), directory.resolve("cdi"))) {
            drivers.add(FakeDraDriver.NAME, directory.resolve("dra.sock"), List.of("v1.DRAPlugin"));
            leftovers.remove("a");
        }
        assertThat(pod).doesNotExist();
    }
}
