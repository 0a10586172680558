package io.kvorum.kubelet.fibrechannel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.FCVolumeSourceBuilder;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.disk.Disks;
import io.kvorum.kubelet.linux.LinuxMounts;
import io.kvorum.process.Command;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests everything except the adapter and its driver, with a loop device under a udev name. Needs root. */
@Tag("slow")
class LoopDeviceDiskTest {
    private static final long DISK_BYTES = 64L << 20;
    private static final long LEAST_XFS_BYTES = 300L << 20;
    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final String PORT = "50060e801049cfd1";

    @TempDir
    Path directory;

    private final LinuxMounts mounts = new LinuxMounts();
    private final List<Path> devices = new ArrayList<>();
    private NodePaths paths = NodePaths.under(Path.of(""));
    private FibreChannelVolumes volumes;

    @BeforeEach
    void aNode() {
        Disks disks = new Disks() {
            @Override
            public boolean awaitWritten(List<String> devices, Duration timeout) {
                return true; // Lab hosts that start meanwhile copy this host's mounts and hold the disk.
            }
        };
        paths = new NodePaths(directory, directory.resolve("kubelet"), directory, directory, directory);
        volumes = new FibreChannelVolumes(
                paths,
                mounts,
                new DiskLinks(directory.resolve("disk"), directory.resolve("class")),
                disks,
                Duration.ofSeconds(15));
    }

    @AfterEach
    void detach() {
        mounts.below(directory).reversed().forEach(mounts::unmount);
        devices.forEach(device ->
                Command.of(DEADLINE, "losetup", "--detach", device.toString()).runOrThrow());
    }

    private static FibreChannelDisk disk(String fileSystem) {
        return FibreChannelDisk.of(
                new FCVolumeSourceBuilder()
                        .withTargetWWNs(PORT)
                        .withLun(1)
                        .withFsType(fileSystem)
                        .build(),
                List.of("noatime"));
    }

    private Path file(long bytes) throws IOException {
        Path file = directory.resolve("file");
        try (var disk = new RandomAccessFile(file.toFile(), "rw")) {
            disk.setLength(bytes);
        }
        return file;
    }

    private Path attach(Path file) {
        assumeTrue(Files.exists(Path.of("/dev/loop-control")), "this machine has no loop devices");
        Command.Outcome made = Command.of(DEADLINE, "losetup", "--find", "--show", file.toString())
                .run();
        assumeTrue(made.succeeded(), "no loop device can be had: " + made.errors());
        Path device = Path.of(made.output().strip());
        devices.add(device);
        return device;
    }

    private Path link(String adapter, Path device) throws IOException {
        Path links = Files.createDirectories(directory.resolve("disk/by-path"));
        return Files.createSymbolicLink(links.resolve("%s-fc-0x%s-lun-1".formatted(adapter, PORT)), device);
    }

    /** Uses xfs, because growing ext4 needs CAP_SYS_RESOURCE, which root in a container lacks. */
    @Test
    void aGrownDiskIsExpandedForTheNextPod() throws IOException {
        assumeTrue(
                Command.of(DEADLINE, "sh", "-c", "command -v mkfs.xfs").run().succeeded(), "xfsprogs is not installed");
        Path device = attach(file(LEAST_XFS_BYTES));
        link("pci-0000:3b:00.0", device);
        FibreChannelDisk disk = disk("xfs");
        Path ofA = volumes.mount("a", "orders", disk);
        Files.writeString(ofA.resolve("order"), "1");
        mounts.unmount(ofA);

        file(2 * LEAST_XFS_BYTES);
        Command.of(DEADLINE, "losetup", "--set-capacity", device.toString()).runOrThrow();
        Path ofB = volumes.mount("b", "orders", disk);

        assertThat(Files.getFileStore(ofB).getTotalSpace()).isGreaterThan(LEAST_XFS_BYTES);
        assertThat(ofB.resolve("order")).hasContent("1");
    }

    /** The second device simulates another node's. */
    @Test
    void formerlyBlankDiskIsNotFormattedAfterAnotherNodeWritesToIt() throws IOException {
        FibreChannelDisk disk = disk("ext4");
        Path file = file(DISK_BYTES);
        Path own = attach(file);
        Path other = attach(file);
        try (InputStream monitor = Files.newInputStream(own)) {
            assertThat(monitor.readNBytes(2 << 20)).containsOnly(0);
            Path link = link("pci-0000:3b:00.0", other);
            Path ofA = volumes.mount("a", "orders", disk);
            Files.writeString(ofA.resolve("order"), "1");
            // as unmounting does, unless a lab host has copied the mount
            Command.of(DEADLINE, "sync", "-f", ofA.toString()).runOrThrow();
            mounts.unmount(ofA);

            Files.delete(link);
            link("pci-0000:3b:00.0", own);
            assertThat(volumes.mount("b", "orders", disk).resolve("order")).hasContent("1");
        }
    }

    @Test
    void dataWrittenToABlankDiskIsVisibleToTheNextPod() throws IOException {
        FibreChannelDisk disk = disk("ext4");
        Path file = file(DISK_BYTES);
        Path first = attach(file);
        Path second = attach(file); // Another path to the same disk.
        Path last = first.toString().compareTo(second.toString()) > 0 ? first : second;
        link("pci-0000:3b:00.0", last);

        Path ofA = volumes.mount("a", "orders", disk);
        Files.writeString(ofA.resolve("order"), "1");
        link("pci-0000:3b:00.1", last.equals(first) ? second : first);
        Path ofB = volumes.mount("b", "orders", disk);
        assertThat(ofB.resolve("order")).hasContent("1");
        assertThat(Files.getFileStore(ofB).name()).isEqualTo(last.toString());
        assertThat(Files.getFileStore(ofB).type()).isEqualTo("ext4");

        mounts.unmount(ofA);
        volumes.letGo("a");
        mounts.unmount(ofB);
        volumes.letGo("b");
        assertThat(new FibreChannelDisksInUse(paths).names()).isEmpty();

        Path ofC = volumes.mount("c", "orders", disk);
        assertThat(ofC.resolve("order")).hasContent("1");
        assertThat(volumes.device("d", disk))
                .hasToString(Files.getFileStore(ofC).name());
    }
}
