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
    Path folder;

    @Test
    void aDirectoryStaysPinnedWhenItsNameIsRedirected() throws IOException {
        Path first = Files.createDirectory(folder.resolve("first"));
        Files.writeString(first.resolve("a"), "right");
        Files.createDirectory(folder.resolve("other"));

        try (PinnedFile top = PinnedFile.of(folder);
                PinnedFile held = top.child(Path.of("first"))) {
            Files.move(first, folder.resolve("moved"));
            Files.createSymbolicLink(first, folder.resolve("other"));

            assertThat(held.path().resolve("a")).hasContent("right");
        }
    }

    @Test
    void aLinkIsHeldItselfAndNotWhatItNames() throws IOException {
        Files.createSymbolicLink(folder.resolve("link"), folder);

        try (PinnedFile top = PinnedFile.of(folder);
                PinnedFile link = top.child(Path.of("link"))) {
            assertThat(link.isLink()).isTrue();
            assertThat(link.isFolder()).isFalse();
            assertThat(top.isFolder()).isTrue();
        }
    }

    @Test
    void aNameMayHaveAnyLetters() throws IOException {
        Path name = Path.of(URI.create(folder.toUri() + "K%C3%A4se%20+%20100%25"));
        Files.createDirectory(name);

        try (PinnedFile top = PinnedFile.of(folder);
                PinnedFile held = top.child(name.getFileName())) {
            assertThat(held.isFolder()).isTrue();
        }
    }

    @Test
    void whatIsNotThereCannotBeHeld() throws IOException {
        try (PinnedFile top = PinnedFile.of(folder)) {
            assertThatThrownBy(() -> top.child(Path.of("none"))).isInstanceOf(NoSuchFileException.class);
        }
    }
}
