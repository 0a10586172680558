package io.kvorum.nodestate.replaced;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ErasureTest {
    private static final Grounds GROUNDS = new Grounds.Command("a test");

    @Test
    void erasesATreeButNotWhatItLinksTo(@TempDir Path directory) throws IOException {
        Path other = Files.writeString(
                Files.createDirectory(directory.resolve("other")).resolve("file"), "data");
        Path tree = Files.createDirectory(directory.resolve("tree"));
        Files.createSymbolicLink(tree.resolve("link"), directory.resolve("other"));

        Erasure.erase(tree, GROUNDS);
        Erasure.erase(tree.resolve("missing"), GROUNDS);

        assertThat(tree).doesNotExist();
        assertThat(other).hasContent("data");
    }
}
