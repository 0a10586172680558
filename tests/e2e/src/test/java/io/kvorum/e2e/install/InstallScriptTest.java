package io.kvorum.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.ImageScript;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the install script calls the real installer. It installs into a temporary directory, with fake system programs. */
final class InstallScriptTest {
    private static final String CURRENT = """
            #!/bin/sh
            [ "$1" = node ] || exec echo ok user root
            exec %s/bin/k3s "$@"
            """.formatted(Distribution.DIRECTORY);
    private static final String WITHOUT_INSTALLER = "#!/bin/sh\n[ $1 != node ] || exit 2\necho ok user root\n";

    @TempDir
    private Path directory;

    @BeforeEach
    void createHost() throws IOException {
        FakeInstallHost.create(directory);
        publish("current", CURRENT);
        Files.writeString(
                directory.resolve("install.sh"),
                Files.readString(Lab.repository().resolve("dist/install/install.sh"))
                        .replace("\nOWN_VERSION=", "\nOWN_VERSION=current"));
    }

    private void publish(String version, String binary) throws IOException {
        Path release = directory.resolve("releases/download/" + version);
        ImageScript.write(release.resolve("k3s"), binary);
        Files.writeString(release.resolve("sha256sum-amd64.txt"), Sha256.hex(binary) + "  k3s\n");
    }

    private Shell.Outcome install(String shell, String version, String... arguments) {
        List<String> command = new ArrayList<>(List.of(shell.split(" ")));
        command.add(directory.resolve("install.sh").toString());
        command.addAll(List.of(arguments));
        return FakeInstallHost.shell(directory)
                .with("GITHUB_URL", directory.resolve("releases").toString())
                .with("INSTALL_K3S_VERSION", version)
                .with("K3S_NOTE", "a\nK3S_B=\"\\")
                .run(Duration.ofMinutes(1), command);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dash", "busybox sh"})
    void argumentsAndVariablesReachTheInstallerAsTyped(String shell) {
        install(shell, "current", "--token", "pa$$word", "--node-label", "1 a\n*", "")
                .expectSuccess();

        assertThat(directory.resolve("units/k3s.service"))
                .content()
                .contains("\"server\" \"--node-label\" \"1 a\\n*\" \"\" \n");
        assertThat(directory.resolve("units/k3s.service.env"))
                .content()
                .contains("K3S_TOKEN=\"pa$$word\"\n", "K3S_NOTE=\"a\nK3S_B=\\\"\\\\\"\n");
    }

    @ParameterizedTest
    @CsvSource({"getconf, 32, 32-bit system", "ldd, musl libc, needs glibc"})
    void unsupportedSystemIsRejectedBeforeAnythingIsWritten(String program, String output, String message)
            throws IOException {
        ImageScript.write(directory.resolve("path/" + program), "#!/bin/sh\necho " + output);
        Files.delete(directory.resolve("bin"));

        assertThat(install("dash", "current").expectFailure()).contains(message);

        assertThat(directory.resolve("bin")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "exit 1", "kill -9 $$"})
    void aBinaryThatDoesNotRunChangesNothing(String commands) throws IOException {
        ImageScript.write(directory.resolve("bin/k3s"), CURRENT);
        publish("broken", "#!/bin/sh\n" + commands);

        assertThat(install("dash", "broken").expectFailure()).contains("does not run on this host");

        assertThat(directory.resolve("bin/k3s")).hasContent(CURRENT);
        assertThat(directory.resolve("bin")).isDirectoryNotContaining("glob:**/.k3s.new*");
    }

    @Test
    void theInstalledBinaryInstallsAReleaseWithoutAnInstaller() throws IOException {
        install("dash", "current", "--debug").expectSuccess();
        publish("previous", WITHOUT_INSTALLER);

        assertThat(install("dash", "previous").expectSuccess()).doesNotContain("downloading the installer");

        assertThat(directory.resolve("bin/k3s")).hasContent(WITHOUT_INSTALLER);
        assertThat(directory.resolve("units/k3s.service")).content().contains("--debug");
    }

    @Test
    void aNewHostDownloadsTheInstallerForAReleaseWithoutOne() throws IOException {
        publish("previous", WITHOUT_INSTALLER);

        install("dash", "previous").expectSuccess();

        assertThat(directory.resolve("bin/k3s")).hasContent(WITHOUT_INSTALLER);
        assertThat(directory.resolve("bin")).isDirectoryNotContaining("glob:**/.k3s.new*");
    }
}
