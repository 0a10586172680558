package io.kvorum.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TreeDeletionTest {
    @TempDir
    Path temporary;

    @Test
    void deletesASymbolicLinkButNotItsTarget() throws IOException {
        Path foreign = Files.createDirectory(temporary.resolve("foreign"));
        Files.writeString(foreign.resolve("a"), "precious");
        Path tree = Files.createDirectories(temporary.resolve("tree/nested"));
        Files.createSymbolicLink(tree.resolve("link"), foreign);

        TreeDeletion.delete(temporary.resolve("tree"));

        assertThat(temporary).isDirectoryNotContaining("glob:**/tree*");
        assertThat(foreign.resolve("a")).hasContent("precious");
    }

    @Test
    void deletesDeeplyNestedDirectories() throws IOException {
        Path tree = temporary.resolve("tree");
        Files.createDirectories(tree.resolve("d/".repeat(450)));

        TreeDeletion.delete(tree);

        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void deletingAMissingPathSucceeds() throws IOException {
        TreeDeletion.delete(temporary.resolve("none/at/all"));

        assertThat(temporary).isEmptyDirectory();
    }
}
