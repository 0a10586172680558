package io.kvorum.kubelet.fibrechannel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.FCVolumeSource;
import io.fabric8.kubernetes.api.model.FCVolumeSourceBuilder;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.disk.Disks;
import io.kvorum.kubelet.volume.FakeMounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files stand in for devices, and for the kernel's SCSI host. */
class FibreChannelVolumesTest {
    private static final String PORT = "50060e801049cfd1";
    private static final String WWID = "3600508b400105e210000900000490000";

    @TempDir
    Path directory;

    private final FakeMounts mounts = new FakeMounts();
    private final List<Path> prepared = new CopyOnWriteArrayList<>();
    private CompletableFuture<Void> preparation = CompletableFuture.completedFuture(null);
    private volatile List<String> held = List.of();
    private Path scan = Path.of("");
    private NodePaths paths = NodePaths.under(Path.of(""));

    @BeforeEach
    void aNodeWithAnAdapter() throws IOException {
        paths = new NodePaths(directory, directory.resolve("kubelet"), directory, directory, directory);
        scan = Files.createFile(Files.createDirectories(directory.resolve("class/scsi_host/host3"))
                .resolve("scan"));
    }

    private FibreChannelVolumes volumes(Duration timeout) {
        Disks disks = new Disks() {
            @Override
            public Path whole(String device) {
                return Path.of("/dev", device);
            }

            @Override
            protected void prepare(Path device, String type, boolean readOnly) {
                prepared.add(device);
                preparation.join();
            }

            @Override
            protected void grow(Path device, String type, Path place) {}

            @Override
            public boolean isAnyHeld(List<String> devices) {
                return devices.stream().anyMatch(held::contains);
            }

            @Override
            public boolean isAnyMounted(List<String> devices) {
                return false;
            }
        };
        DiskLinks links = new DiskLinks(directory.resolve("disk"), directory.resolve("class"));
        return new FibreChannelVolumes(paths, mounts, links, disks, timeout);
    }

    private FibreChannelVolumes volumes() {
        return volumes(Duration.ofMillis(1));
    }

    private void link(String name, String device) throws IOException {
        Path file = Files.createDirectories(directory.resolve("dev")).resolve(device);
        if (!Files.exists(file)) {
            Files.createFile(file);
        }
        Path link = directory.resolve("disk").resolve(name);
        Files.createDirectories(link.getParent());
        Files.createSymbolicLink(link, file);
    }

    private static FibreChannelDisk disk(FCVolumeSource source) {
        return FibreChannelDisk.of(source, List.of());
    }

    private static FibreChannelDisk byPort() {
        return disk(new FCVolumeSourceBuilder().withTargetWWNs(PORT).withLun(1).build());
    }

    private static FibreChannelDisk byIdentifier() {
        return disk(new FCVolumeSourceBuilder().withWwids(WWID).build());
    }

    @Test
    void aDiskIsFoundByPortAndLunAndNotConfusedWithPartitionsOrOtherDisks() throws IOException {
        link("by-path/pci-0000:3b:00.0-fc-0x%s-lun-1-part1".formatted(PORT), "sda1");
        link("by-path/pci-0000:3b:00.0-fc-0x%s-lun-11".formatted(PORT), "sdb");
        link("by-path/pci-0000:3b:00.0-fc-0x%s-lun-1".formatted(PORT), "sdc");

        Path place = volumes().mount("a", "orders", byPort());

        assertThat(prepared).containsExactly(Path.of("/dev/sdc"));
        assertThat(mounts.isMounted(place)).isTrue();
        assertThat(scan).isEmptyFile();
    }

    @Test
    void diskIsFoundByItsIdentifierEvenUnderMultipathd() throws IOException {
        link("by-id/dm-uuid-mpath-" + WWID, "dm-0");

        assertThat(volumes().device("a", byIdentifier())).isEqualTo(Path.of("/dev/dm-0"));
    }

    /** The kernel would treat two paths as two disks. */
    @Test
    void aSecondPodGetsADiskInUseByTheSamePath() throws IOException {
        link("by-path/pci-0000:3b:00.0-fc-0x%s-lun-1".formatted(PORT), "sda");
        link("by-path/pci-0000:3b:00.1-fc-0x%s-lun-1".formatted(PORT), "sdb");
        held = List.of("sdb");

        volumes().mount("a", "orders", byPort());

        assertThat(prepared).containsExactly(Path.of("/dev/sdb"));
    }

    @Test
    void concurrentPodsUseTheSamePathEvenIfAnotherAppearsLater() throws Exception {
        FibreChannelVolumes volumes = volumes();
        preparation = new CompletableFuture<>();
        link("by-path/pci-0000:3b:00.1-fc-0x%s-lun-1".formatted(PORT), "sdb");
        FutureTask<Path> first = new FutureTask<>(() -> volumes.mount("a", "orders", byPort()));
        Thread.ofPlatform().daemon().start(first);
        while (prepared.isEmpty() && !first.isDone()) {
            Thread.onSpinWait();
        }
        link("by-path/pci-0000:3b:00.0-fc-0x%s-lun-1".formatted(PORT), "sda");
        FutureTask<Path> second = new FutureTask<>(() -> volumes.mount("b", "orders", byPort()));
        Thread waiting = Thread.ofPlatform().daemon().start(second);
        while (prepared.size() < 2 && waiting.getState() != Thread.State.TIMED_WAITING && !second.isDone()) {
            Thread.onSpinWait();
        }

        held = List.of("sdb");
        preparation.complete(null);
        first.get(1, TimeUnit.MINUTES);
        second.get(1, TimeUnit.MINUTES);

        assertThat(prepared).containsExactly(Path.of("/dev/sdb"), Path.of("/dev/sdb"));
    }

    @Test
    void missingDiskTriggersAScsiHostRescan() throws Exception {
        FibreChannelVolumes volumes = volumes(Duration.ofMinutes(1));
        FutureTask<Path> mounted = new FutureTask<>(() -> volumes.mount("a", "orders", byIdentifier()));
        Thread.ofPlatform().daemon().start(mounted);
        while (!Files.readString(scan).equals("- - -") && !mounted.isDone()) {
            Thread.onSpinWait();
        }
        link("by-id/scsi-" + WWID, "sda");

        assertThat(mounts.isMounted(mounted.get(1, TimeUnit.MINUTES))).isTrue();
        assertThat(prepared).containsExactly(Path.of("/dev/sda"));
    }

    @Test
    void errorNamesTheDiskThatNoScsiHostFinds() {
        assertThatThrownBy(() -> volumes().mount("a", "orders", byPort()))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("disk fc-0x%s-lun-1 was not found".formatted(PORT));
    }

    @Test
    void aDiskIsInUseUntilTheLastPodReleasesItAndItIsFlushed() throws IOException {
        link("by-id/scsi-" + WWID, "sda");
        FibreChannelVolumes volumes = volumes();
        volumes.mount("a", "orders", byIdentifier());
        volumes.device("b", byIdentifier());
        held = List.of("sda");
        FibreChannelDisksInUse inUse = new FibreChannelDisksInUse(paths);

        volumes.letGo("a");
        assertThat(inUse.names("a")).isEmpty();
        assertThatThrownBy(() -> volumes.letGo("b")).hasMessageContaining("still has files open on it");
        assertThat(inUse.names()).containsExactly("kubernetes.io/fc/scsi-" + WWID);

        held = List.of();
        volumes.letGo("b");
        assertThat(inUse.names()).isEmpty();
    }

    @Test
    void anInvalidUdevNameIsRejected() {
        for (FCVolumeSourceBuilder wrong : List.of(
                new FCVolumeSourceBuilder(),
                new FCVolumeSourceBuilder().withWwids("../../sda"),
                new FCVolumeSourceBuilder().withTargetWWNs(PORT),
                new FCVolumeSourceBuilder().withTargetWWNs(PORT).withLun(256),
                new FCVolumeSourceBuilder()
                        .withTargetWWNs("50:06:0e:80:10:49:cf:d1")
                        .withLun(1))) {
            assertThatThrownBy(() -> disk(wrong.build()))
                    .isInstanceOf(SetupFailed.class)
                    .hasMessageContaining("set wwids, or targetWWNs");
        }
    }
}
