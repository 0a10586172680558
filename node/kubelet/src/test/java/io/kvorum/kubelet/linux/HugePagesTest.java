package io.kvorum.kubelet.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HugePagesTest {
    @TempDir
    private Path directory;

    @Test
    void preallocatedPagesAreReportedBySize() throws IOException {
        setAside("hugepages-2048kB", 512);
        setAside("hugepages-1048576kB", 0);

        assertThat(HugePages.kibibytes(directory))
                .containsEntry("hugepages-2Mi", 1L << 20)
                .containsEntry("hugepages-1Gi", 0L);
        assertThat(HugePages.kibibytes(directory.resolve("missing"))).isEmpty();
    }

    @Test
    void quantitiesUseTheKubernetesFormat() {
        assertThat(HugePages.text(1 << 20)).isEqualTo("1Gi");
        assertThat(HugePages.text(3 * 2048)).isEqualTo("6Mi");
        assertThat(HugePages.text(64)).isEqualTo("64Ki");
        assertThat(HugePages.text(0)).isEqualTo("0");
    }

    private void setAside(String size, int pages) throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve(size)).resolve("nr_hugepages"), pages + "\n");
    }
}
