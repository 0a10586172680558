package io.kvorum.kubelet.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinuxMountsTest {
    @TempDir
    Path directory;

    @Test
    void mountIsFoundThroughASymlinkedParent() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("/"));

        assertThat(new LinuxMounts().isMounted(link.resolve("proc"))).isTrue();
        assertThat(new LinuxMounts().isMounted(directory)).isFalse();
    }
}
