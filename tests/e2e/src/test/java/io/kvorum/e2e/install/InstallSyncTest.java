package io.kvorum.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.e2e.fixture.ImageScript;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the install script syncs what it installs to disk, with fake programs. */
final class InstallSyncTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void createHost() throws IOException {
        FakeInstallHost.create(directory);
    }

    private void provide(String program, String commands) throws IOException {
        ImageScript.write(directory.resolve(program), "#!/bin/sh\n" + commands + "\n");
    }

    /** @return the installed files at each sync of all file systems, and the systemctl commands */
    private String install(Shell shell) throws IOException {
        Path order = directory.resolve("order");

        provide(
                "path/sync",
                "[ $# != 0 ] || ls -A " + directory.resolve("units") + " " + directory.resolve("bin") + " >>" + order);
        provide("path/systemctl", "echo \"systemctl $1\" >>" + order);
        shell.run(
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

        assertThat(install(FakeInstallHost.shell(directory).with("INSTALL_K3S_SKIP_DOWNLOAD", "true")))
                .containsSubsequence("k3s-uninstall.sh", "k3s.service", "k3s.service.env", "systemctl enable");
    }

    @ParameterizedTest
    @CsvSource({"getconf, 32, 32-bit system", "ldd, musl libc, needs glibc"})
    void unsupportedSystemIsRejectedBeforeAnythingIsWritten(String program, String output, String message)
            throws IOException {
        provide("path/" + program, "echo " + output);
        Files.delete(directory.resolve("bin"));

        assertThatThrownBy(() -> install(FakeInstallHost.shell(directory))).hasMessageContaining(message);

        assertThat(directory.resolve("bin")).doesNotExist();
    }

    @Test
    void aNewBinaryIsSyncedBeforeItReplacesTheOldOne() throws IOException {
        provide("bin/k3s", "");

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

        assertThat(install(FakeInstallHost.shell(directory)
                        .with("GITHUB_URL", directory.resolve("releases").toString())
                        .with("INSTALL_K3S_VERSION", "next")))
                .containsSubsequence(".k3s.new", "k3s.service", "systemctl enable");
    }
}
