package io.kvorum.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {
    @TempDir
    Path directory;

    @Test
    void replacesTheFileAndLeavesNoTemporaryFile() throws IOException {
        Path file = directory.resolve("deep/down/token");
        AtomicFile.write(file, "a longer text", "rw-r--r--");

        AtomicFile.write(file, "short", "rw-------");

        assertThat(file).hasContent("short");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(file.getParent()).isDirectoryNotContaining("glob:**.new");
    }

    @Test
    void leftoverTemporaryFileDoesNotBlockAWrite() throws IOException {
        Files.writeString(directory.resolve("token.new"), "half a te");

        AtomicFile.write(directory.resolve("token"), "whole", "rw-------");

        assertThat(directory.resolve("token")).hasContent("whole");
        assertThat(directory.resolve("token.new")).doesNotExist();
    }

    @Test
    void failedWriteKeepsTheOldContent() throws IOException {
        Path occupied = Files.createDirectories(directory.resolve("token/of-somebody"));

        assertThatThrownBy(() -> AtomicFile.write(directory.resolve("token"), "text", "rw-------"))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("cannot write " + directory.resolve("token"));

        assertThat(occupied).isDirectory();
    }

    @Test
    void unchangedContentNeedsNoTemporaryFile() throws IOException {
        Path file = directory.resolve("token");
        AtomicFile.write(file, "same", "rw-------");
        Files.createDirectories(directory.resolve("token.new/obstacle"));

        AtomicFile.write(file, "same", "rw-------");

        assertThat(file).hasContent("same");
        assertThatThrownBy(() -> AtomicFile.write(file, "else", "rw-------")).isInstanceOf(UncheckedIOException.class);
    }
}
