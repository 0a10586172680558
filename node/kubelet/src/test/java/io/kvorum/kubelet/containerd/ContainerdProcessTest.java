package io.kvorum.kubelet.containerd;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.config.NodePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerdProcessTest {
    @TempDir
    Path data;

    private final ProcessBuilder launch = new ProcessBuilder("setsid", "/release-1/containerd", "-c", "config.toml");
    private ContainerdProcess record;
    private NodePaths paths;
    private String before;

    @BeforeEach
    void configure() throws IOException {
        ContainerdSettings settings = ContainerdFixture.settings(data, ContainerDefaults.USUAL, ContainerdFixture.HOST);
        paths = settings.paths();
        record = new ContainerdProcess(settings);
        Files.createDirectories(paths.containerdRoot());
        Files.createDirectories(paths.containerdConfig().resolveSibling("more"));
        Files.writeString(paths.containerdConfig(), "imports = ['more/*.toml']\n");
        before = record.fingerprint(launch);
    }

    @Test
    void anotherReleaseDirectoryOrInvocationIsNoChange() throws IOException {
        launch.command().set(1, "/release-2/containerd");
        launch.environment().put("INVOCATION_ID", "2");

        assertThat(record.fingerprint(launch)).isEqualTo(before);
    }

    @Test
    void aProxyIsAChange() throws IOException {
        launch.environment().put("https_proxy", "http://proxy.example");

        assertThat(record.fingerprint(launch)).isNotEqualTo(before);
    }

    @Test
    void aNewImportIsAChange() throws IOException {
        Files.writeString(paths.containerdConfig().resolveSibling("more/gpu.toml"), "");

        assertThat(record.fingerprint(launch)).isNotEqualTo(before);
    }

    @Test
    void aMovedRootIsAChange() throws IOException {
        Files.move(paths.containerdRoot(), data.resolve("old"));
        Files.createDirectory(paths.containerdRoot());

        assertThat(record.fingerprint(launch)).isNotEqualTo(before);
    }
}
