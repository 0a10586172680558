package io.kvorum.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SubPathTest {
    @TempDir
    Path directory;

    private Path volume;

    @BeforeEach
    void aVolumeBesideADirectoryOfTheMachine() throws IOException {
        volume = Files.createDirectory(directory.resolve("volume"));
        Files.createDirectory(directory.resolve("foreign"));
    }

    private Path real(String text) throws IOException {
        try (SubPath found = SubPath.find(volume, text)) {
            return found.file().path().toRealPath();
        }
    }

    @Test
    void aLinkOutOfTheVolumeIsNotFollowed() throws IOException {
        Files.createSymbolicLink(volume.resolve("up"), Path.of("../foreign"));
        Files.createSymbolicLink(volume.resolve("absolute"), directory.resolve("foreign"));

        assertThatThrownBy(() -> real("up")).hasMessageContaining("points outside its volume");
        assertThatThrownBy(() -> real("absolute/x")).hasMessageContaining("points outside its volume");
        assertThat(directory.resolve("foreign")).isEmptyDirectory();
    }

    @Test
    void aPathToTheParentDirectoryIsRejected() {
        assertThatThrownBy(() -> real("a/../b")).hasMessageContaining("points outside its volume");
        assertThatThrownBy(() -> real("/etc")).hasMessageContaining("points outside its volume");
        assertThat(volume).isEmptyDirectory();
    }

    @Test
    void aLinkInsideTheVolumeIsFollowed() throws IOException {
        Path file = Files.writeString(
                Files.createDirectories(volume.resolve("deep/down")).resolve("a"), "1");
        Files.createSymbolicLink(volume.resolve("deep/link"), Path.of("../deep/./down"));

        assertThat(real("deep/link/a")).isEqualTo(file.toRealPath());
    }

    @Test
    void aSymlinkLoopTerminates() throws IOException {
        Files.createSymbolicLink(volume.resolve("a"), Path.of("b"));
        Files.createSymbolicLink(volume.resolve("b"), Path.of("a"));

        assertThatThrownBy(() -> real("a")).hasMessageContaining("too many levels of symbolic links");
    }

    @Test
    void aMissingDirectoryIsCreatedWithTheVolumesMode() throws IOException {
        Files.setAttribute(volume, "unix:mode", 0777);

        Path made = real("data/db");

        assertThat(made).isEqualTo(volume.toRealPath().resolve("data/db"));
        assertThat((int) Files.getAttribute(made, "unix:mode") & 0777).isEqualTo(0777);
        assertThat((int) Files.getAttribute(made.getParent(), "unix:mode") & 0777)
                .isEqualTo(0777);
    }

    @Test
    void resolvedPathIsMountedEvenIfItsNameIsRedirected() throws IOException {
        try (SubPath found = SubPath.find(volume, "data")) {
            Files.move(volume.resolve("data"), volume.resolve("moved"));
            Files.createSymbolicLink(volume.resolve("data"), directory.resolve("foreign"));

            assertThat(found.file().path().toRealPath())
                    .isEqualTo(volume.toRealPath().resolve("moved"));
        }
    }
}
