package io.kvorum.snapshots.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.pki.BootstrapCipher;
import io.kvorum.snapshot.SnapshotWriter;
import io.kvorum.snapshot.catalogue.Inspection;
import io.kvorum.snapshots.FakeSnapshotContent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerPasswordTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void aServerWhoseTokenWasRotated() throws IOException {
        Files.writeString(directory.resolve("token"), "present\n");
    }

    /** Simulates a config.yaml that was not updated. */
    @Test
    void aSnapshotAfterARotationOpensDespiteAnOldConfiguredToken() {
        assertThat(ServerPassword.fitting(sealedTo("present"), directory, "former"))
                .contains("present");
    }

    @Test
    void aSnapshotBeforeARotationOpensWithTheOldToken() {
        assertThat(ServerPassword.fitting(sealedTo("former"), directory, "former"))
                .contains("former");
    }

    @Test
    void errorRefersToTheGivenTokenIfNeitherTokenMatches() {
        assertThat(ServerPassword.fitting(sealedTo("another"), directory, "former"))
                .contains("former");
        assertThat(ServerPassword.fitting(sealedTo("another"), directory, null)).contains("present");
    }

    private Inspection sealedTo(String password) {
        Path snapshot = directory.resolve("on-demand-h1-1");
        String sealed = BootstrapCipher.encrypt(password, "{}".getBytes(StandardCharsets.UTF_8));
        SnapshotWriter.write(snapshot, new FakeSnapshotContent(Map.of(BootstrapCipher.storageKey(password), sealed)));
        return Inspection.of(snapshot);
    }
}
