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
    void aDirectoryHasADiskUnlessItIsMissing(@TempDir Path folder) throws IOException {
        var machine = new HostInfo();

        assertThat(machine.diskBytes(folder))
                .isEqualTo(Files.getFileStore(folder).getTotalSpace())
                .isGreaterThan(machine.diskAvailableBytes(folder));
        assertThat(machine.diskBytes(folder.resolve("missing"))).isZero();
        assertThat(machine.diskAvailableBytes(folder.resolve("missing"))).isZero();
    }
}
