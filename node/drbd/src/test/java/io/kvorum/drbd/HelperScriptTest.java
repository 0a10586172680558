package io.kvorum.drbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.process.Command;
import io.kvorum.replication.VolumePaths;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the kernel's event helper on a temporary directory. */
class HelperScriptTest {
    @TempDir
    private Path root;

    private Path device;
    private Path marker;

    @BeforeEach
    void attach() throws IOException {
        try (InputStream script = DrbdModule.class.getResourceAsStream("helper.sh")) {
            Files.writeString(
                    root.resolve("helper"),
                    new String(script.readAllBytes(), StandardCharsets.UTF_8)
                            .replace(VolumePaths.RUN.toString(), root.toString()));
        }
        device = Files.createDirectories(root.resolve("devices/17000"));
        marker = Files.createDirectories(root.resolve("copy")).resolve("unflushed-resync");
        Files.createSymbolicLink(device.resolve("directory"), root.resolve("copy"));
        Files.createSymbolicLink(device.resolve("data"), Files.createFile(root.resolve("data")));
    }

    private boolean succeeds(String event) {
        return Command.of(Duration.ofMinutes(1), "sh", root.resolve("helper").toString(), event, "minor-17000")
                .run()
                .succeeded();
    }

    @Test
    void theMarkerExistsFromTheStartOfAResynchronizationUntilTheFlush() {
        assertThat(succeeds("before-resync-target")).isTrue();
        assertThat(marker).exists();

        assertThat(succeeds("after-resync-target")).isTrue();
        assertThat(marker).doesNotExist();
    }

    @Test
    void aFailedFlushKeepsTheMarker() throws IOException {
        succeeds("before-resync-target");
        Files.delete(root.resolve("data"));

        assertThat(succeeds("after-resync-target")).isFalse();
        assertThat(marker).exists();
    }

    @Test
    void aDeletedDirectoryIsCreatedForTheMarker() throws IOException {
        Files.delete(root.resolve("copy"));

        assertThat(succeeds("before-resync-target")).isTrue();
        assertThat(marker).exists();
    }

    @Test
    void noResynchronizationStartsWithoutTheMarker() throws IOException {
        Files.delete(root.resolve("copy"));
        Files.createFile(root.resolve("copy"));

        assertThat(succeeds("before-resync-target")).isFalse();
    }

    @Test
    void aDeviceThatAnEarlierReleaseAttachedIsResynchronized() throws IOException {
        Files.delete(device.resolve("directory"));

        assertThat(succeeds("before-resync-target")).isTrue();
        assertThat(succeeds("after-resync-target")).isTrue();
    }
}
