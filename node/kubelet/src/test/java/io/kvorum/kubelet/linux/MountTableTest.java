package io.kvorum.kubelet.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MountTableTest {
    private static final String TABLE = """
            22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
            90 22 0:45 / /pods/1/volumes/a\\040b/deep rw - tmpfs tmpfs rw
            91 22 0:46 / /pods/1/volumes/a\\040b rw shared:7 - tmpfs tmpfs rw
            92 22 0:47 / /pods/1/volumes/a\\040b rw shared:8 - tmpfs tmpfs rw
            93 22 0:48 / /pods/12 rw - tmpfs tmpfs rw
            """;

    @Test
    void mountsBelowADirectoryAreFoundOuterOnesFirstAndStackedOnesTwice() {
        Path volume = Path.of("/pods/1/volumes/a b");

        assertThat(MountTable.below(TABLE, Path.of("/pods/1"))).containsExactly(volume, volume, volume.resolve("deep"));
    }
}
