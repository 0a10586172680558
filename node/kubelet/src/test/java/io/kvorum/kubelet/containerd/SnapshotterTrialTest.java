package io.kvorum.kubelet.containerd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotterTrialTest {
    @TempDir
    private Path directory;

    @Test
    void aSnapshotterOnTheWrongFileSystemFailsImmediately() {
        assertThatThrownBy(() -> SnapshotterTrial.require(new ContainerDefaults("runc", "zfs"), "", directory))
                .isInstanceOf(ContainerdUnavailable.class)
                .hasMessageContaining("needs a zfs file system at " + directory);
    }

    @Test
    void aSnapshotterBundledWithK3sMustBeAProxyPlugin() {
        var defaults = new ContainerDefaults("runc", "stargz");

        assertThatThrownBy(() -> SnapshotterTrial.require(defaults, "snapshotter = \"stargz\"\n", directory))
                .isInstanceOf(ContainerdUnavailable.class)
                .hasMessageContaining("the snapshotter stargz is not built into this containerd");
        assertThatCode(() -> SnapshotterTrial.require(
                        defaults, "[proxy_plugins.stargz]\n  type = \"snapshot\"\n", directory))
                .doesNotThrowAnyException();
        assertThatCode(() -> SnapshotterTrial.require(new ContainerDefaults("runc", "native"), "", directory))
                .doesNotThrowAnyException();
    }

    @Test
    void anOptionalSnapshotterNeedsAContainerdThatListsIt() throws IOException {
        Path containerd = directory.resolve("containerd");
        AtomicFile.write(containerd, "#!/bin/sh\necho io.containerd.snapshotter.v1.btrfs\n", "rwx------");

        assertThat(SnapshotterTrial.failure("btrfs", containerd, directory)).isEmpty();
        assertThat(SnapshotterTrial.failure("zfs", containerd, directory).orElseThrow())
                .contains("has no zfs snapshotter");
    }
}
