package io.kvorum.drbd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstalledKernelsTest {
    @TempDir
    Path root;

    @Test
    void onlyANewerKernelOfTheSameFlavourWithoutTheModuleIsReported() throws IOException {
        var kernels = new InstalledKernels(root, root.resolve("modules"));
        install("6.8.0-9-generic", "kernel/drivers/block/drbd/drbd.ko.zst:");
        install("6.9.0-1-lowlatency", "");
        assertThat(kernels.newestWithoutDrbd("6.8.0-9-generic")).isEmpty();

        install("6.8.0-10-generic", "kernel/fs/xfs/xfs.ko.zst:");
        assertThat(kernels.newestWithoutDrbd("6.8.0-9-generic")).contains("6.8.0-10-generic");

        install("6.8.0-11-generic", "kernel/drivers/block/drbd/drbd.ko.zst:");
        assertThat(kernels.newestWithoutDrbd("6.8.0-9-generic")).isEmpty();
    }

    private void install(String release, String dependencies) throws IOException {
        Files.createFile(root.resolve("vmlinuz-" + release));
        Files.writeString(
                Files.createDirectories(root.resolve("modules/" + release)).resolve("modules.dep"), dependencies);
    }
}
