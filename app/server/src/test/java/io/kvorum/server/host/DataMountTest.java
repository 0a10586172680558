package io.kvorum.server.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataMountTest {
    private final Set<Path> mounts = new HashSet<>(Set.of(Path.of("/")));

    @TempDir
    private Path root;

    private Path disk;
    private Path record;
    private DataMount mount;

    @BeforeEach
    void startOnADisk() throws IOException {
        disk = root.toRealPath().resolve("disk");
        record = root.resolve("etc/data-mount");
        mount = new DataMount(Files.createDirectories(disk.resolve("k3s")), record, mounts::contains);
        mounts.add(disk);
        mount.save();
    }

    private void hideData() throws IOException {
        Files.move(disk, root.resolve("elsewhere"));
    }

    @Test
    void anUnmountedDiskStopsTheNodeUntilTheRecordIsDeleted() throws IOException {
        hideData();
        mounts.remove(disk);

        assertThatThrownBy(mount::rejectUnmounted)
                .hasMessageContainingAll("not mounted at " + disk, "delete " + record);

        Files.delete(record);
        assertThatCode(mount::rejectUnmounted).doesNotThrowAnyException();
    }

    @Test
    void aDeletedDataDirectoryOnAMountedDiskStartsANewNode() throws IOException {
        hideData();

        assertThatCode(mount::rejectUnmounted).doesNotThrowAnyException();
    }

    @Test
    void dataThatWasMovedToTheRootFileSystemIsAcceptedAndNeedsNoRecord() {
        mounts.remove(disk);

        mount.rejectUnmounted();
        mount.save();

        assertThat(record).doesNotExist();
    }

    @Test
    void anotherDataDirectoryIsNotAffected() {
        mounts.remove(disk);

        assertThatCode(new DataMount(root.resolve("other"), record, mounts::contains)::rejectUnmounted)
                .doesNotThrowAnyException();
    }
}
