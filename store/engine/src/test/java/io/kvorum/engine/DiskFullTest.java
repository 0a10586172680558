package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a child process with its data on a small, privately mounted file system. */
@Tag("slow")
class DiskFullTest {
    @TempDir
    Path directory;

    @Test
    void fullDiskRejectsWritesServesReadsAndRecovers() throws Exception {
        assertThat(run(Writer.class)).as(output()).isZero();
    }

    @Test
    void receivedSnapshotIsLoadedOnceThereIsDiskSpace() throws Exception {
        assertThat(run(Follower.class)).as(output()).isZero();
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output"));
    }

    /** Runs a main class until it exits. It reports a failure by its exit code and a stack trace. */
    private int run(Class<?> program) throws IOException, InterruptedException {
        Assumptions.assumeTrue(run("true") == 0, "needs the right to mount a file system in a name space of its own");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return run("%s --enable-native-access=ALL-UNNAMED -Xmx512m %s -cp '%s' '%s' %s"
                .formatted(
                        java,
                        "-XX:+UseSerialGC -XX:TieredStopAtLevel=1",
                        System.getProperty("java.class.path"),
                        program.getName(),
                        disk()));
    }

    private Path disk() throws IOException {
        return Files.createDirectories(directory.resolve("disk"));
    }

    private int run(String command) throws IOException, InterruptedException {
        Process child = new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "sh",
                        "-c",
                        "mount -t tmpfs -o size=160m tmpfs %s && exec %s".formatted(disk(), command))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        try {
            assertThat(child.waitFor(90, TimeUnit.SECONDS)).isTrue();
            return child.exitValue();
        } finally {
            child.destroyForcibly();
        }
    }

    static final class Writer {
        private Writer() {}

        public static void main(String[] arguments) throws IOException {
            Path directory = Path.of(arguments[0]);
            Path ballast = directory.resolve("ballast");
            Files.write(ballast, new byte[144 << 20]);
            int acknowledged;
            try (TestStore script = TestStore.in(directory.resolve("db"))) {
                acknowledged = writeUntilRejected(script);
                assertThat(script.keys("k")).hasSizeGreaterThanOrEqualTo(acknowledged);
                assertThat(rejection(script))
                        .isInstanceOf(StoreException.DiskFull.class)
                        .hasMessageContaining("free space");

                Files.delete(ballast);

                CommitTest.await(() -> rejection(script) == null);
                script.put("after", "all");
            }
            try (TestStore script = TestStore.in(directory.resolve("db"))) {
                assertThat(script.get("after")).contains("all");
                assertThat(script.keys("k")).hasSizeGreaterThanOrEqualTo(acknowledged);
            }
            System.exit(0);
        }

        private static int writeUntilRejected(TestStore script) {
            for (int i = 0; i < 1000; i++) {
                try {
                    script.put("k" + i, "x".repeat(50_000));
                } catch (StoreException.OutcomeUnknown | StoreException.DiskFull e) {
                    return i;
                }
            }
            throw new AssertionError("the disk never filled");
        }

        private static @Nullable StoreException rejection(TestStore script) {
            try {
                script.put("probe", "x");
                return null;
            } catch (StoreException e) {
                return e;
            }
        }
    }

    /** A follower whose snapshots are on another file system than its data, so they must be copied. */
    static final class Follower {
        private Follower() {}

        public static void main(String[] arguments) throws Exception {
            Path disk = Path.of(arguments[0]);
            Path snapshot = Files.createDirectory(disk.resolveSibling("snapshot"));
            SimulatedLog log = new SimulatedLog(1);
            try (TestStore leader = TestStore.on(EngineConfig.in(disk.resolveSibling("leader")), log)) {
                for (int i = 0; i < 1000; i++) {
                    leader.put("k" + i, "x".repeat(50_000));
                }
                log.saveSnapshot(snapshot);
            }
            SimulatedLog emptyLog = new SimulatedLog(1);
            try (TestStore script = TestStore.on(EngineConfig.in(disk.resolve("db")), emptyLog)) {
                Path ballast = Files.write(disk.resolve("ballast"), new byte[130 << 20]);
                Thread loading = Thread.ofPlatform().start(() -> emptyLog.loadSnapshot(snapshot));
                CommitTest.await(() -> script.store().trouble().isPresent());
                assertThat(script.store().trouble().orElseThrow()).contains("free space");
                assertThat(script.store().stopReason()).isEmpty();
                Files.delete(ballast);

                loading.join();
                assertThat(script.store().trouble()).isEmpty();
                assertThat(script.keys("k")).hasSize(1000);
            }
            System.exit(0);
        }
    }
}
