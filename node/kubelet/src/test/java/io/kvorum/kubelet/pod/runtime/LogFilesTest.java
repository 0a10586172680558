package io.kvorum.kubelet.pod.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFilesTest {
    @Test
    void aContainersLogIsRemovedWithItsRotatedFiles(@TempDir Path folder) throws IOException {
        for (String name : List.of("1.log", "1.log.20260102-030405", "1.log.20260102-040506", "11.log", "2.log")) {
            Files.writeString(folder.resolve(name), "output\n");
        }
        Path log = folder.resolve("1.log");
        assertThat(LogFiles.rotated(log))
                .containsExactly(LogFiles.aside(log, "20260102-040506"), LogFiles.aside(log, "20260102-030405"));

        LogFiles.delete(log);

        assertThat(folder).isDirectoryNotContaining("glob:**/1.log*");
        assertThat(folder.resolve("11.log")).exists();
        assertThat(folder.resolve("2.log")).exists();
    }

    @Test
    void theTailOfALongLineIsLimitedInBytes(@TempDir Path directory) throws IOException {
        Path log = Files.writeString(
                directory.resolve("0.log"), "2026-01-02T03:04:05Z stdout F " + "é".repeat(3000) + "x\n");

        assertThat(LogLines.tail(log, 6)).isEqualTo("ééx\n");
    }
}
