package io.kvorum.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataMountTest {
    private Path root;
    private Path disk;
    private Path data;
    private Path record;
    private DataMount mount;

    @BeforeEach
    void mountADisk(@TempDir Path directory) throws IOException {
        root = directory.toRealPath();
        disk = root.resolve("my disk");
        data = Files.createDirectories(disk.resolve("k3s"));
        record = root.resolve("etc/rancher/node/data-mount");
        mount = new DataMount(root.resolve("etc"), root.resolve("mountinfo"));
        mount.enableRecords();
        mountDisk("8:17 /", "ext4");
    }

    @Test
    void aPathReachesTheNetworkThroughAShareAboveOrBelowItOrALink() throws IOException {
        Path link = Files.createSymbolicLink(root.resolve("link"), data);
        assertThat(mount.reachesNetwork(data)).isFalse();

        mountDisk("0:50 /", "nfs4");

        assertThat(List.of(data, root, link)).allMatch(mount::reachesNetwork);
        assertThat(mount.reachesNetwork(root.resolve("etc"))).isFalse();
    }

    private void mountDisk(String deviceAndRoot, String type) throws IOException {
        Files.writeString(root.resolve("mountinfo"), """
                20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
                21 20 %s %s rw - %s source rw
                """.formatted(deviceAndRoot, escaped(disk), type));
    }

    private static String escaped(Path path) {
        return path.toString().replace(" ", "\\040");
    }

    private void unmountWithoutData() throws IOException {
        Files.move(disk, root.resolve("elsewhere"));
        Files.createDirectory(disk);
        unmount();
    }

    private void unmount() throws IOException {
        Files.writeString(root.resolve("mountinfo"), "20 1 8:1 / / rw - ext4 /dev/sda1 rw\n");
    }

    @Test
    void recordsDoNotHideTheKubeconfigFromOtherUsers() throws IOException {
        assertThat(Files.getPosixFilePermissions(root.resolve("etc/rancher")))
                .isEqualTo(Files.getPosixFilePermissions(Files.createDirectory(root.resolve("usual"))));
    }

    private Path declareInFstab() throws IOException {
        return Files.writeString(
                root.resolve("etc/fstab"),
                "#LABEL=old %s ext4\n/swap none swap\nLABEL=root / ext4\nLABEL=ssd\t%s/ ext4 nofail\n"
                        .formatted(root, escaped(disk)));
    }

    private String problem(Path directory) {
        return mount.problem(directory).orElse("");
    }

    @Test
    void anUnmountedDiskStopsTheNodeUntilTheRecordIsDeleted() throws IOException {
        mount.save(data);
        unmountWithoutData();
        assertThat(problem(data)).contains("not mounted at " + disk, "delete " + record);

        Files.delete(record);
        assertThat(problem(data)).isEmpty();
    }

    @Test
    void theRecordOfTheDataDirectoryKeepsItsStoredFormat() throws IOException {
        mount.save(data);

        assertThat(ChecksummedFile.read(record)).hasValue(data + "\n" + disk);
        assertThat(data.resolve("agent/etc/data-mount")).hasSameTextualContentAs(record);
    }

    @Test
    void aDeletedDataDirectoryOnAMountedDiskStartsANewNode() throws IOException {
        mount.save(data);
        Directories.delete(data);

        assertThat(problem(data)).isEmpty();
    }

    @Test
    void dataThatWasMovedToTheRootFileSystemIsAcceptedAndNeedsNoRecord() throws IOException {
        mount.require(data.resolve("storage"));
        mount.save(data);
        mount.require(data.resolve("server/db"));
        unmount();

        assertThat(problem(data) + problem(data.resolve("storage")) + problem(data.resolve("server/db")))
                .isEmpty();
        mount.save(data);
        assertThat(record).doesNotExist();
    }

    @Test
    void anotherDirectoryIsNotAffected() throws IOException {
        mount.save(data);
        unmountWithoutData();

        assertThat(problem(root.resolve("other"))).isEmpty();
    }

    @Test
    void aDanglingLinkInAParentDirectoryIsNamedWithItsTargetAndMountPoint() throws IOException {
        Path link = Files.createSymbolicLink(root.resolve("rancher"), root.relativize(data));
        unmountWithoutData();
        assertThat(problem(link.resolve("a/b")))
                .contains("behind the link %s to %s".formatted(link, data), "does not exist in " + disk + ".");

        declareInFstab();
        assertThat(problem(link.resolve("a/b"))).contains("behind the link " + link, "not mounted at " + disk);
    }

    @Test
    void aLinkToAnEmptyMountPointIsRejectedUntilTheDiskReturns() throws IOException {
        Path link = Files.createSymbolicLink(root.resolve("storage"), disk);
        mount.require(link);
        unmountWithoutData();

        assertThatThrownBy(() -> mount.require(link)).hasMessageContainingAll("link " + link, "not mounted at " + disk);
        assertThat(problem(link.resolve("volume"))).contains("not mounted at " + disk);

        mountDisk("8:33 /", "xfs");
        assertThat(problem(link)).isEmpty();
    }

    @Test
    void aLinkThatWasPointedAtAnotherDiskIsAccepted() throws IOException {
        Path link = Files.createSymbolicLink(root.resolve("storage"), disk);
        mount.require(link);
        unmountWithoutData();
        AtomicFile.link(link, root.resolve("elsewhere"));

        assertThat(mount.check(link)).isEmpty();
        assertThat(root.resolve("etc/rancher/node/data-mount.d")).isEmptyDirectory();
    }

    @Test
    void aDeclaredDiskThatWasNeverMountedIsMissing() throws IOException {
        Path fstab = declareInFstab();
        assertThat(problem(data)).isEmpty();
        unmount();
        assertThat(problem(data)).contains("not mounted at " + disk, "remove it from " + fstab);
        assertThat(problem(root.resolve("other"))).isEmpty();

        Files.delete(fstab);
        Path unit = Files.createDirectories(root.resolve("etc/systemd/system")).resolve("disk.mount");
        Files.writeString(unit, "[Mount]\nWhat=/dev/sdb1\nWhere=" + disk + "\n");
        assertThat(problem(data)).contains("remove it from " + unit);
    }

    @Test
    void aNodeThatHasAlwaysRunWithoutTheDeclaredDiskKeepsRunning() throws IOException {
        declareInFstab();
        unmount();
        Files.writeString(data.resolve("state.db"), "data");

        assertThat(problem(data) + problem(data.resolve("storage"))).isEmpty();
    }

    @Test
    void aDirectoryThatIsBoundToItselfIsNoDisk() throws IOException {
        mountDisk("8:1 " + escaped(disk), "ext4");
        mount.require(data);
        unmount();

        assertThat(problem(data)).isEmpty();
    }

    @Test
    void aNetworkShareIsRecordedWithoutBeingAccessed() throws IOException {
        Path link = Files.createSymbolicLink(disk.resolve("dangling"), root.resolve("nothing"));
        mountDisk("0:50 /", "nfs4");
        assertThat(mount.check(link)).isEmpty();

        unmountWithoutData();
        assertThat(problem(link)).contains("not mounted at " + disk);
    }

    @Test
    void aLoopOfLinksEnds() throws IOException {
        Path link = Files.createSymbolicLink(root.resolve("loop"), Path.of("loop/loop"));

        assertThat(problem(link)).doesNotContain("not mounted");
    }

    @Test
    void aFileThatIsALinkIsStoredInTheDirectoryOfItsTarget() throws IOException {
        Path link = Files.createSymbolicLink(root.resolve("k3s.log"), data.resolve("log"));

        assertThat(DataMount.directoryOf(link)).isEqualTo(data);
        assertThat(DataMount.directoryOf(root.resolve("plain.log"))).isEqualTo(root);
    }
}
