package io.kvorum.model.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcFileTest {
    @Test
    void readsTheFieldWithExactlyThatName(@TempDir Path proc) throws IOException {
        ProcFile file = new ProcFile(Files.writeString(proc.resolve("meminfo"), "SwapCached: 1 kB\nCached:\t 2 kB\n"));

        assertThat(file.bytes("Cached")).contains(2048L);
        assertThat(file.bytes("Swap")).isEmpty();
    }

    @Test
    void missingFileHasNoValues(@TempDir Path proc) {
        assertThat(new ProcFile(proc.resolve("meminfo")).bytes("MemTotal")).isEmpty();
    }

    @Test
    void readsTheFilesOfTheRunningKernel() {
        assertThat(new ProcFile(Path.of("/proc/meminfo")).bytes("MemTotal").orElseThrow())
                .isGreaterThan(1L << 20);
        assertThat(ProcessUsage.residentBytes().orElseThrow()).isGreaterThan(1 << 20);
        assertThat(ProcessUsage.maxOpenFiles().orElseThrow()).isPositive();
    }
}
