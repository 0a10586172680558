package io.kvorum.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupOwnershipTest {
    @TempDir
    Path directory;

    private static int mode(Path path) throws IOException {
        return (int) Files.getAttribute(path, "unix:mode") & 07777;
    }

    @Test
    void groupCanWriteTheWholeVolumeButNoSymlinkTargets() throws IOException {
        Path foreign = Files.writeString(directory.resolve("foreign"), "precious");
        Files.setAttribute(foreign, "unix:mode", 0600);
        Path volume = Files.createDirectory(directory.resolve("volume"));
        Path file =
                Files.writeString(Files.createDirectory(volume.resolve("deep")).resolve("a"), "1");
        Files.setAttribute(file, "unix:mode", 0600);
        Files.createSymbolicLink(volume.resolve("link"), foreign);
        GroupOwnership ownership = new GroupOwnership((int) Files.getAttribute(volume, "unix:gid"));

        ownership.give(volume);

        assertThat(mode(file)).isEqualTo(0660);
        assertThat(mode(volume.resolve("deep")) & 02770).isEqualTo(02770);
        assertThat(mode(foreign)).isEqualTo(0600);
        assertThat(ownership.holds(volume)).isTrue();
    }
}
