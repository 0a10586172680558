package io.kvorum.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the release for the other architecture, as far as this host can build and run it. */
@EnabledOnOs(
        value = OS.LINUX,
        architectures = {"amd64"},
        disabledReason = "this machine is of the other architecture")
final class CrossArchitectureReleaseTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    // Building a release needs much CPU time, which it shares with the clusters of other classes.
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(8);
    private static final String JAVA = System.getProperty("java.home");

    @TempDir
    private Path directory;

    private Shell.Outcome release(String... more) {
        List<String> command =
                new ArrayList<>(List.of(Lab.repository().resolve("dist/release").toString(), "--arch", "arm64"));
        command.addAll(List.of(more));
        return new Shell().with("JAVA_HOME", JAVA).run(BUILD_LIMIT, command);
    }

    private String run(String... command) {
        return new Shell()
                .with("JAVA_HOME", JAVA)
                .with("K3S_DATA_DIR", directory.resolve("data").toString())
                .run(LIMIT, List.of(command))
                .expectSuccess();
    }

    /** ./dev test arm64 builds the images too, which takes a cross compiler and minutes. */
    private Path withoutImages() throws IOException {
        return Files.createDirectories(directory.resolve("more/images")).getParent();
    }

    @Test
    @Tag("thorough")
    void releaseHasJavaAndTheBundledProgramsOfItsArchitecture() throws IOException {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/qemu-aarch64")),
                "QEMU is not installed (apt-get install qemu-user)");
        Path out = directory.resolve("release");
        release("--out", out.toString(), "--add", withoutImages().toString()).expectSuccess();

        Path stable = out.resolve("download/stable");
        run("sh", "-c", "cd %s; sha256sum -c sha256sum-arm64.txt".formatted(stable));
        String packed = run("sh", "-c", "tar -xvzf %s/kvorum-*-linux-arm64.tar.gz -C %s".formatted(stable, directory));
        assertThat(packed)
                .contains(
                        "./programs/bin/containerd", "./programs/licenses/runc", "libnetty_tcnative_linux_aarch_64.so")
                .doesNotContain("kvorum.aot");
        // The only native library, whose jar has the versions for all architectures.
        assertThat(run(
                        "sh",
                        "-c",
                        "unzip -l %s/org.lmdbjava.native-*.jar".formatted(Distribution.DIRECTORY.resolve("lib"))))
                .contains("aarch64-linux-gnu");
        run(
                "sed",
                "-i",
                "s/^exec /exec qemu-aarch64 /",
                directory + "/runtime/bin/java",
                directory + "/programs/start");
        assertThat(run(directory + "/bin/k3s", "--version")).startsWith("k3s version v1.36");
        assertThat(run(directory + "/bin/kubectl", "version", "--client", "-o", "yaml"))
                .contains("linux/arm64");
    }

    @Test
    @Tag("thorough")
    void aBinaryOfAnotherArchitectureIsNotPackaged() throws IOException {
        Path more = withoutImages();
        Files.copy(
                Path.of(JAVA, "bin/java"),
                Files.createDirectories(more.resolve("tools")).resolve("kubectl"));

        assertThat(release("--out", directory.resolve("release").toString(), "--add", more.toString())
                        .expectFailure())
                .contains("tools/kubectl is not a binary for arm64");
    }

    @Test
    void theInstallScriptDownloadsTheBinaryOfItsArchitecture() throws IOException {
        Path programs = Files.createDirectories(directory.resolve("programs"));
        for (String program : List.of("uname", "systemctl")) {
            Path file = Files.writeString(programs.resolve(program), "#!/bin/sh\necho aarch64\n");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        String output = new Shell()
                .with("PATH", programs + ":" + System.getenv("PATH"))
                .with("GITHUB_URL", directory.resolve("nothing").toString())
                .with("INSTALL_K3S_BIN_DIR", directory.resolve("bin").toString())
                .with("INSTALL_K3S_SYSTEMD_DIR", directory.resolve("units").toString())
                .with("INSTALL_K3S_SKIP_START", "true")
                .with("INSTALL_K3S_VERSION", "v1.36.0+kvorum1")
                .run(
                        LIMIT,
                        List.of(
                                "sh",
                                Lab.repository()
                                        .resolve("dist/install/install.sh")
                                        .toString()))
                .expectFailure();
        assertThat(output).contains("sha256sum-arm64.txt");
    }
}
