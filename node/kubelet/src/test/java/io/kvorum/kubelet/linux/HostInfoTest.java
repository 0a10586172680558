package io.kvorum.kubelet.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostInfoTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"0; 1", "0-3; 4", "0-3,5,8-9; 7", "odd; 0"})
    void onlyOnlineCpusAreCounted(String list, int count) {
        assertThat(HostInfo.count(list)).isEqualTo(count);
    }

    @Test
    void aDirectoryHasADiskUnlessItIsMissing(@TempDir Path directory) throws IOException {
        var machine = new HostInfo();

        assertThat(machine.diskBytes(directory))
                .isEqualTo(Files.getFileStore(directory).getTotalSpace())
                .isGreaterThan(machine.diskAvailableBytes(directory));
        assertThat(machine.diskBytes(directory.resolve("missing"))).isZero();
        assertThat(machine.diskAvailableBytes(directory.resolve("missing"))).isZero();
    }
}
