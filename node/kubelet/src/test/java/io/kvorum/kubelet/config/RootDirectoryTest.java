package io.kvorum.kubelet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.argument.UnsupportedValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RootDirectoryTest {
    private Path standard;
    private Path other;
    private RootDirectory root;

    @BeforeEach
    void createHost(@TempDir Path host) throws IOException {
        standard = Files.createDirectories(host.resolve("kubelet/pods")).getParent();
        other = Files.createDirectory(host.resolve("disk"));
        root = new RootDirectory(standard);
    }

    @Test
    void directoryWithPodsIsKeptUntilTheyAreMoved() throws IOException {
        Files.createDirectory(standard.resolve("pods/a"));

        assertThatThrownBy(() -> root.check(other.toString())).isInstanceOf(UnsupportedValue.class);
        assertThat(root.select(other.toString())).isEqualTo(standard);

        Files.move(standard.resolve("pods"), other.resolve("pods"));
        root.check(other.toString());
        assertThat(root.select(other.toString())).isEqualTo(other);
    }

    @Test
    void podsKeepTheirVolumesWithoutTheSetting() throws IOException {
        Files.createDirectory(root.select(other + "/").resolve("pods/a"));

        assertThat(standard.resolve("pods/a")).isDirectory();
        assertThat(root.select(other.toString())).isEqualTo(other);
        assertThat(root.select("")).isEqualTo(other);

        Files.delete(other.resolve("pods/a"));
        assertThat(root.select("")).isEqualTo(standard);
        assertThat(standard).isEmptyDirectory();
    }

    @Test
    void podsKeepTheirVolumesIfTheLinkIsLost() throws IOException {
        Files.createDirectory(root.select(other.toString()).resolve("pods/a"));
        Files.delete(standard.resolve("root-dir"));

        assertThat(root.select(other.toString()).resolve("pods/a")).isDirectory();
    }

    @Test
    void pathBelowAFileIsRejected() throws IOException {
        Path file = Files.createFile(other.resolve("file"));

        assertThatThrownBy(() -> root.check(file + "/kubelet")).hasMessageContaining("not a writable directory");
    }
}
