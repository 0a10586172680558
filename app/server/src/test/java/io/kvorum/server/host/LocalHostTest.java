package io.kvorum.server.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalHostTest {
    @TempDir
    private Path directory;

    @Test
    void hostKeepsItsGeneratedNodeId() throws Exception {
        Path file = directory.resolve("node/id");

        String id = LocalHost.nodeId(file, new Random(1));

        assertThat(id).matches("[0-9a-f]{8}");
        assertThat(LocalHost.nodeId(file, new Random(2))).isEqualTo(id);
        assertThat(Files.readString(file)).isEqualTo(id + "\n");
    }
}
