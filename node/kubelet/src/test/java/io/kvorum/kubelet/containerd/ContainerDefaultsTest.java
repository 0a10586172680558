package io.kvorum.kubelet.containerd;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerDefaultsTest {
    @TempDir
    private Path directory;

    @Test
    void aSnapshotterOnTheWrongFileSystemFailsImmediately() {
        assertThatThrownBy(() -> new ContainerDefaults("runc", "zfs").requireSnapshotter("", directory))
                .isInstanceOf(ContainerdUnavailable.class)
                .hasMessageContaining("needs a zfs file system at " + directory);
    }

    @Test
    void aSnapshotterBundledWithK3sMustBeAProxyPlugin() {
        var defaults = new ContainerDefaults("runc", "stargz");

        assertThatThrownBy(() -> defaults.requireSnapshotter("snapshotter = \"stargz\"\n", directory))
                .isInstanceOf(ContainerdUnavailable.class)
                .hasMessageContaining("the snapshotter stargz is not built into this containerd");
        assertThatCode(() -> defaults.requireSnapshotter("[proxy_plugins.stargz]\n  type = \"snapshot\"\n", directory))
                .doesNotThrowAnyException();
        assertThatCode(() -> new ContainerDefaults("runc", "native").requireSnapshotter("", directory))
                .doesNotThrowAnyException();
    }
}
