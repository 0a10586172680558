package io.kvorum.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.ImageScript;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which files the self-extracting binary keeps on disk, with a small fake payload. */
final class SelfExtractingTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    private Path unpacked(String name) {
        return directory.resolve("k3s/data").resolve(name);
    }

    @BeforeEach
    void prepare() throws IOException {
        ImageScript.write(directory.resolve("packed/bin/k3s"), "#!/bin/sh\necho works\n");
        // Fake root, so that any user who runs this test unpacks to root's location.
        ImageScript.write(directory.resolve("path/id"), "#!/bin/sh\necho 0\n");
        ImageScript.write(directory.resolve("path/zstd"), "#!/bin/sh\necho the host has no zstd >&2; exit 127\n");
        String script = """
                cd "$1"
                cp -a --parents programs/start programs/*/zstd programs/lib/ld.so programs/lib/lib[clz]*.so* "$2"
                """;
        new Shell()
                .run(
                        LIMIT,
                        List.of("sh", "-euc", script, "copy", Distribution.DIRECTORY.toString(), directory + "/packed"))
                .expectSuccess();
        pack("1");
    }

    private void pack(String level) {
        String script = Lab.repository().resolve("dist/pack").toString();
        new Shell()
                .run(LIMIT, List.of(script, directory + "/packed", "newest", level, directory + "/program"))
                .expectSuccess();
    }

    private void unpack() {
        assertThat(run(directory.resolve("program").toString())).isEqualTo("works\n");
    }

    private String run(String... command) {
        return attempt(command).expectSuccess();
    }

    private Shell.Outcome attempt(String... command) {
        return new Shell()
                .with("PATH", directory.resolve("path") + ":" + System.getenv("PATH"))
                .with("K3S_DATA_DIR", directory.resolve("k3s").toString())
                .run(LIMIT, List.of(command));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "9"})
    void aDamagedOrTruncatedFileIsNotUnpacked(String level) throws IOException {
        pack(level);
        Path program = directory.resolve("program");
        byte[] whole = Files.readAllBytes(program);
        byte[] flipped = whole.clone();
        flipped[whole.length - 3] ^= 1;

        for (byte[] damaged : List.of(flipped, Arrays.copyOf(whole, whole.length - 1), Arrays.copyOf(whole, 100_000))) {
            Files.write(program, damaged);
            assertThat(attempt(program.toString()).err()).contains("could not be unpacked");
            assertThat(unpacked("")).isEmptyDirectory();
        }

        Files.write(program, whole);
        unpack();
        run(
                "diff",
                "-r",
                "-x",
                "complete",
                directory + "/packed",
                unpacked("newest").toString());
    }

    @Test
    void aFileSystemWithNoexecIsNamed() {
        assumeTrue(attempt("unshare", "--mount", "true").exitCode() == 0, "this user cannot mount");
        String script = "mkdir $K3S_DATA_DIR; mount -t tmpfs -o noexec data $K3S_DATA_DIR; exec $0";

        assertThat(attempt("unshare", "--mount", "sh", "-ec", script, directory + "/program")
                        .err())
                .contains("is on a file system with the option noexec");
    }

    @Test
    void aDanglingLinkIsNamedWithItsTarget() throws IOException {
        Path disk = Files.createDirectory(directory.resolve("ssd"));
        Path link = Files.createSymbolicLink(directory.resolve("k3s"), disk.resolve("k3s"));

        assertThat(attempt(directory + "/program", "status").err())
                .contains("behind the link %s to %s/k3s".formatted(link, disk), "does not exist in " + disk + ".");
        Files.createDirectory(disk.resolve("k3s"));
        unpack();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo \"LABEL=ssd $1 ext4 nofail\" >fstab",
                "mkdir -p systemd/system; echo \"Where=$1\" >systemd/system/ssd.mount",
                "mkdir -p rancher/node; printf 'crc32c 0\\n%s\\n%s' $K3S_DATA_DIR $1 >rancher/node/data-mount"
            })
    void nothingIsUnpackedBelowAnEmptyMountPoint(String declaration) throws IOException {
        assumeTrue(attempt("unshare", "--mount", "true").exitCode() == 0, "this user cannot mount");
        Path disk = Files.createDirectory(directory.resolve("ssd"));
        Files.createSymbolicLink(directory.resolve("k3s"), disk);
        String script = "mount -t tmpfs etc /etc; cd /etc; " + declaration + "; ! $0; mount -t tmpfs ssd $1; exec $0";

        Shell.Outcome outcome =
                attempt("unshare", "--mount", "sh", "-ec", script, directory + "/program", disk.toString());

        assertThat(outcome.err()).contains("behind the link", "not mounted at " + disk + ".");
        assertThat(outcome.out()).isEqualTo("works\n");
        assertThat(disk).isEmptyDirectory();
    }

    @Test
    void unpackingIsAnnouncedOnceOnATerminal() {
        String[] atTerminal = {"script", "-qec", directory.resolve("program").toString(), "/dev/null"};
        assertThat(run(atTerminal)).contains("unpacking into").endsWith("works\r\n");
        assertThat(run(atTerminal)).isEqualTo("works\r\n");
    }

    @Test
    void checkConfigLeavesTheProgramsOfK3sUnchanged() throws IOException {
        Path programs = Files.createDirectories(unpacked("3".repeat(64)));
        Path current = Files.createSymbolicLink(unpacked("current"), programs);

        assertThat(run("env", "XDG_CACHE_HOME=" + directory, directory + "/program", "check-config"))
                .isEqualTo("works\n");

        assertThat(Files.readSymbolicLink(current)).isEqualTo(programs);
        assertThat(programs).exists();
    }

    @Test
    void filesExtractedByAKilledProcessAreRemoved() throws IOException {
        Path left = Files.createDirectories(unpacked(".new.999999999.abcdef"));
        Files.writeString(left.resolve("program"), "half");
        Path underWay = Files.createDirectories(
                unpacked(".new.%d.abcdef".formatted(ProcessHandle.current().pid())));

        unpack();

        assertThat(left).doesNotExist();
        assertThat(underWay).exists();
    }

    /** A running containerd uses this directory, and add-ons such as Multus install their plugins there only once. */
    @Test
    void cniPluginsAreKept() throws IOException {
        Path plugin = Files.createDirectories(unpacked("cni")).resolve("multus");
        Files.writeString(plugin, "its own");

        unpack();

        assertThat(plugin).hasContent("its own");
    }

    /** K3S_DATA_DIR may name a disk that has a directory named data. */
    @Test
    void whatPeopleKeepThereStays() throws IOException {
        Path photos = Files.createDirectories(unpacked("photos"));
        Path year = Files.createDirectories(unpacked("2026"));

        unpack();

        assertThat(photos).exists();
        assertThat(year).exists();
    }

    /** Two newer versions were unpacked after the running one, and neither has been started. */
    @Test
    void theVersionThatAServerRunsIsKept() throws IOException {
        Path unused = Files.createDirectories(unpacked("0".repeat(64)));
        Path running = unpacked("1".repeat(64));
        Path java = Files.createDirectories(running.resolve("runtime/bin")).resolve("java");
        new Shell().run(LIMIT, List.of("cp", "/bin/sleep", java.toString())).expectSuccess();
        Process server = new ProcessBuilder(java.toString(), "60").start();
        try {
            unpack();

            assertThat(running).exists();
            assertThat(unused).doesNotExist();
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    void anotherProgramWithAVersionInItsPathDoesNotKeepThatVersion() throws IOException {
        Path unused = Files.createDirectories(unpacked("2".repeat(64)));
        Path program =
                Files.createDirectories(directory.resolve("2".repeat(64))).resolve("java");
        new Shell().run(LIMIT, List.of("cp", "/bin/sleep", program.toString())).expectSuccess();
        Process other = new ProcessBuilder(program.toString(), "60").start();
        try {
            unpack();

            assertThat(unused).doesNotExist();
        } finally {
            other.destroyForcibly();
        }
    }
}
