package io.kvorum.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoriesTest {
    @TempDir
    Path directory;

    @Test
    void pathThatIsNotADirectoryHasNoEntries() throws IOException {
        Path file = Files.createFile(directory.resolve("b"));
        Files.createDirectory(directory.resolve("a"));

        assertThat(Directories.names(directory)).containsExactly("a", "b");
        assertThat(Directories.names(file)).isEmpty();
        assertThat(Directories.names(directory.resolve("c"))).isEmpty();
    }
}
