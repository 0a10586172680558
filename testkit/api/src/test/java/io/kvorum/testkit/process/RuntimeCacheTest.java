package io.kvorum.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RuntimeCacheTest {
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    @TempDir
    Path root;

    private RuntimeCache open() {
        return RuntimeCache.open(List.of(root), JAVA);
    }

    private Path file(String name) {
        return root.toFile().listFiles()[0].toPath().resolve(name);
    }

    private static void flipBit(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    @Test
    @Tag("slow")
    @Tag("thorough")
    void aotCacheIsUsedUntilItIsDamaged() throws Exception {
        assertThat(open().build().waitFor(3, TimeUnit.MINUTES)).isTrue();
        Files.delete(file("runtime.jar"));
        var child = new ChildProcessRuntime(open());
        try {
            Session cluster = Session.start(child, 1, "");
            assertThat(Path.of("/proc", Long.toString(child.process().pid()), "maps"))
                    .content()
                    .contains("runtime.aot");

            child.process().destroyForcibly();
            assertThatIllegalStateException()
                    .isThrownBy(() -> cluster.call("await", "pod", "web", Duration.ofMinutes(1), "exists"))
                    .withMessageContaining("has exited");
        } finally {
            child.process().destroyForcibly();
        }

        flipBit(file("runtime.aot"));

        assertThat(open().verifyAot()).isFalse();
        assertThat(file("runtime.aot.crc")).doesNotExist();
    }

    @Test
    void damagedJarIsReplaced() throws IOException {
        open();
        Path original = Files.copy(file("runtime.jar"), file("original"));
        flipBit(file("runtime.jar"));

        open();

        assertThat(Files.mismatch(original, file("runtime.jar"))).isEqualTo(-1);
    }

    @Test
    void directoryThatOthersCanWriteIsNotUsed() throws IOException {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxrwxrwx"));

        open();

        assertThat(root).isEmptyDirectory();
    }

    @Test
    void onlyOldEntriesArePruned() throws IOException {
        Files.createDirectory(root.resolve("other")).toFile().setLastModified(0);
        for (int number = 1; number <= 4; number++) {
            Path entry = CacheDirectory.entry(root, "runtime-a-" + number);
            Files.createFile(entry.resolve("runtime.jar"));
            entry.toFile().setLastModified(number * 1000L);
        }

        assertThat(root.toFile().list())
                .containsExactlyInAnyOrder("other", "runtime-a-2", "runtime-a-3", "runtime-a-4");
    }
}
