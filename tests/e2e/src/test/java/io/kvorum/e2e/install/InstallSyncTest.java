package io.kvorum.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the install script syncs what it installs to disk, with fake programs. */
final class InstallSyncTest {
    @TempDir
    private Path directory;

    private void provide(String program, String does) throws IOException {
        Path file = directory.resolve(program);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + does + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** @return the installed files at each sync, and the systemctl commands */
    private String install(Shell variables) throws IOException {
        Path order = directory.resolve("order");
        Files.createDirectories(directory.resolve("units"));
        provide("path/sync", "ls -A " + directory.resolve("units") + " " + directory.resolve("bin") + " >>" + order);
        provide("path/systemctl", "echo \"systemctl $1\" >>" + order);
        variables
                .with("PATH", directory.resolve("path") + ":" + System.getenv("PATH"))
                .with("INSTALL_K3S_BIN_DIR", directory.resolve("bin").toString())
                .with("INSTALL_K3S_SYSTEMD_DIR", directory.resolve("units").toString())
                .with("INSTALL_K3S_SYMLINK", "skip")
                .with("INSTALL_K3S_SKIP_START", "true")
                .run(
                        Duration.ofMinutes(1),
                        List.of(
                                "dash",
                                Lab.repository()
                                        .resolve("dist/install/install.sh")
                                        .toString()))
                .expectSuccess();
        return Files.readString(order);
    }

    @Test
    void allFilesAreOnTheDiskBeforeTheServiceIsEnabled() throws IOException {
        provide("bin/k3s", "");

        assertThat(install(new Shell().with("INSTALL_K3S_SKIP_DOWNLOAD", "true")))
                .containsSubsequence("k3s-uninstall.sh", "k3s.service", "k3s.service.env", "systemctl enable");
    }

    @ParameterizedTest
    @CsvSource({"getconf, 32, 32-bit system", "ldd, musl libc, needs glibc"})
    void unsupportedSystemIsRejectedBeforeAnythingIsWritten(String program, String output, String message)
            throws IOException {
        provide("path/" + program, "echo " + output);

        assertThatThrownBy(() -> install(new Shell())).hasMessageContaining(message);

        assertThat(directory.resolve("bin")).doesNotExist();
    }

    @Test
    void aNewBinaryIsSyncedBeforeItReplacesTheOldOne() throws IOException {
        provide("bin/k3s", "");
        provide("path/uname", "echo x86_64");
        provide("releases/download/next/k3s", "echo next");
        new Shell()
                .run(
                        Duration.ofMinutes(1),
                        List.of(
                                "sh",
                                "-c",
                                "cd \"$0\" && sha256sum k3s >sha256sum-amd64.txt",
                                directory.resolve("releases/download/next").toString()))
                .expectSuccess();

        assertThat(install(new Shell()
                        .with("GITHUB_URL", directory.resolve("releases").toString())
                        .with("INSTALL_K3S_VERSION", "next")))
                .containsSubsequence(".k3s.new", "k3s.service", "systemctl enable");
    }
}
