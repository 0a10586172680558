package io.kvorum.kubelet.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses file systems in image files. Needs root and a kernel with quota support. */
@Tag("slow")
class ProjectQuotaTest {
    private static final int MEGABYTE = 1 << 20;
    private static final long DISK = 400L * MEGABYTE;

    @TempDir
    private Path directory;

    private Path disk = Path.of("");

    @AfterEach
    void unmount() throws Exception {
        if (!disk.toString().isEmpty()) {
            run("umount", disk.toString());
        }
    }

    private void mount(String type) throws Exception {
        Path image = directory.resolve(type);
        try (var file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(DISK);
        }
        List<String> make = type.equals("ext4")
                ? List.of("mkfs.ext4", "-q", "-O", "quota,project", "-E", "quotatype=prjquota", image.toString())
                : List.of("mkfs.xfs", "-q", image.toString());
        assumeTrue(run(make.toArray(String[]::new)).isEmpty(), make.getFirst() + " is missing or fails");
        Path place = Files.createDirectory(directory.resolve("disk"));
        String output = run("mount", "-o", "loop,prjquota", image.toString(), place.toString());
        assumeTrue(output.isEmpty(), "this kernel mounts no disk with project quotas: " + output);
        disk = place;
    }

    private static String run(String... command) throws Exception {
        Process process;
        try {
            process = new ProcessBuilder(command).redirectErrorStream(true).start();
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return process.exitValue() == 0 ? "" : output.strip() + " exit " + process.exitValue();
    }

    /** Writes as a container does, because ext4 exempts processes with CAP_SYS_RESOURCE from quotas. */
    private static String write(Path file, int megabytes) throws Exception {
        return run(
                "setpriv",
                "--bounding-set=-sys_resource",
                "dd",
                "if=/dev/zero",
                "of=" + file,
                "bs=1M",
                "count=" + megabytes);
    }

    private Path volume(String name) throws IOException {
        Path volume = Files.createDirectory(disk.resolve(name));
        Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("rwxrwxrwx"));
        return volume;
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs"})
    void aDirectoryIsLimitedToItsQuotaUntilResized(String type) throws Exception {
        mount(type);
        Path volume = volume("pvc-1");
        Path other = volume("pvc-2");

        assertThat(ProjectQuota.limit(volume, 10L * MEGABYTE)).isTrue();
        assertThat(ProjectQuota.limit(other, 20L * MEGABYTE)).isTrue();
        assertThat(write(volume.resolve("first"), 8)).isEmpty();
        assertThat(write(volume.resolve("second"), 8)).isNotEmpty();
        assertThat(write(other.resolve("first"), 16)).isEmpty();

        assertThat(ProjectQuota.limit(volume, 30L * MEGABYTE)).isTrue();
        assertThat(write(volume.resolve("second"), 16)).isEmpty();

        ProjectQuota.release(volume);
        assertThat(write(volume.resolve("third"), 40)).isEmpty();
    }

    @Test
    void aDirectoryWithUnaccountedFilesIsNotLimited() throws Exception {
        mount("ext4");
        Path volume = volume("pvc-1");
        assertThat(write(volume.resolve("old"), 1)).isEmpty();

        assertThat(ProjectQuota.limit(volume, 10L * MEGABYTE)).isFalse();
    }

    @Test
    void quotaIsNotEnforcedWithoutFileSystemSupport() throws IOException {
        Path volume = Files.createDirectory(directory.resolve("pvc-1"));

        assertThat(ProjectQuota.limit(volume, MEGABYTE)).isFalse();
        ProjectQuota.release(volume);
        assertThat(volume).isEmptyDirectory();
    }

    /** A pipe without a writer blocks like a share whose server is down. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void anUnresponsiveFileSystemBlocksNoOther() throws Exception {
        Path silent = directory.resolve("pvc-1");
        assumeTrue(run("mkfifo", silent.toString()).isEmpty(), "there is no mkfifo");
        Path other = Files.createDirectory(directory.resolve("pvc-2"));
        Thread asker = Thread.ofPlatform().daemon().start(new FutureTask<>(() -> ProjectQuota.limit(silent, MEGABYTE)));
        while (Arrays.stream(asker.getStackTrace())
                .noneMatch(call -> call.getClassName().equals(FileDescriptors.class.getName()))) {
            Thread.onSpinWait();
        }

        assertThat(ProjectQuota.limit(other, MEGABYTE)).isFalse();

        Files.writeString(silent, "");
        asker.join();
    }
}
