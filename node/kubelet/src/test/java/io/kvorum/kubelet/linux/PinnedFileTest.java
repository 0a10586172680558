package io.kvorum.kubelet.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PinnedFileTest {
    @TempDir
    Path directory;

    @Test
    void aDirectoryStaysPinnedWhenItsNameIsRedirected() throws IOException {
        Path first = Files.createDirectory(directory.resolve("first"));
        Files.writeString(first.resolve("a"), "right");
        Files.createDirectory(directory.resolve("other"));

        try (PinnedFile top = PinnedFile.of(directory);
                PinnedFile held = top.child(Path.of("first"))) {
            Files.move(first, directory.resolve("moved"));
            Files.createSymbolicLink(first, directory.resolve("other"));

            assertThat(held.path().resolve("a")).hasContent("right");
        }
    }

    @Test
    void symlinkIsPinnedInsteadOfItsTarget() throws IOException {
        Files.createSymbolicLink(directory.resolve("link"), directory);

        try (PinnedFile top = PinnedFile.of(directory);
                PinnedFile link = top.child(Path.of("link"))) {
            assertThat(link.isLink()).isTrue();
            assertThat(link.isDirectory()).isFalse();
            assertThat(top.isDirectory()).isTrue();
        }
    }

    @Test
    void nameMayContainAnyCharacters() throws IOException {
        Path name = Path.of(URI.create(directory.toUri() + "K%C3%A4se%20+%20100%25"));
        Files.createDirectory(name);

        try (PinnedFile top = PinnedFile.of(directory);
                PinnedFile held = top.child(name.getFileName())) {
            assertThat(held.isDirectory()).isTrue();
        }
    }

    @Test
    void missingFileCannotBePinned() throws IOException {
        try (PinnedFile top = PinnedFile.of(directory)) {
            assertThatThrownBy(() -> top.child(Path.of("none"))).isInstanceOf(NoSuchFileException.class);
        }
    }
}
