package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.kubelet.cgroup.CgroupFixture;
import io.kvorum.kubelet.claims.CardDriver;
import io.kvorum.kubelet.claims.ClaimedDevices;
import io.kvorum.kubelet.claims.DeviceDrivers;
import io.kvorum.kubelet.config.IsolationSettings;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.DriverVolumes;
import io.kvorum.kubelet.csi.StorageDrivers;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.volume.HeldImages;
import io.kvorum.kubelet.volume.HeldObjects;
import io.kvorum.kubelet.volume.NoMounts;
import io.kvorum.kubelet.volume.PodVolumes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeftoversTest {
    @TempDir
    private Path folder;

    @Test
    void aPodDirectoryStaysUntilItsDevicesAreUnprepared() throws IOException {
        NodePaths paths = new NodePaths(folder, folder.resolve("kubelet"), folder, folder, folder);
        HeldObjects objects = new HeldObjects();
        NoMounts mounts = new NoMounts();
        DeviceDrivers drivers = new DeviceDrivers();
        Leftovers leftovers = new Leftovers(
                new ClaimedDevices(paths, objects, drivers, List.of()),
                new PodVolumes(
                        paths,
                        objects,
                        new PodVolumes.Sources(
                                new DriverVolumes(paths, objects, new StorageDrivers(), mounts, Duration.ofMillis(1)),
                                new HeldImages(mounts)),
                        mounts,
                        InstantSource.system()),
                new CgroupFixture(folder.resolve("cgroup"), CgroupDriver.CGROUPFS).pods(IsolationSettings.DEFAULT));
        Path pod = Files.createDirectories(paths.pod("a"));
        Files.writeString(pod.resolve("resource-claims.json"), """
                [{"namespace": "default", "name": "card", "uid": "1", "drivers": ["%s"]}]
                """.formatted(CardDriver.NAME));

        assertThatThrownBy(() -> leftovers.remove("a")).hasMessageContaining(CardDriver.NAME + " is not registered");
        assertThat(pod).exists();

        try (CardDriver _ = new CardDriver(folder.resolve("dra.sock"), folder.resolve("cdi"))) {
            drivers.add(CardDriver.NAME, folder.resolve("dra.sock"), List.of("v1.DRAPlugin"));
            leftovers.remove("a");
        }
        assertThat(pod).doesNotExist();
    }
}
