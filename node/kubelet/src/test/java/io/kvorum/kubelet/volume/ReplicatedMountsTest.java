package io.kvorum.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicatedMountsTest {
    @Test
    void linkInPlaceOfTheDataDirectoryIsRejected(@TempDir Path root) throws IOException {
        Path keys = Files.createDirectory(root.resolve("keys"));
        Path data = Files.createSymbolicLink(root.resolve("data"), keys);

        assertThatThrownBy(() -> ReplicatedMounts.rejectLink(data)).hasMessageContaining("is a symbolic link");
        ReplicatedMounts.rejectLink(keys);
    }
}
