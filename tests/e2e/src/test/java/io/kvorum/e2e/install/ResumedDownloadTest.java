package io.kvorum.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.ImageScript;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the install script's download over a link that fails, with a fake binary of about 4,000 bytes. */
final class ResumedDownloadTest {
    private static final String BINARY = IntStream.range(0, 1000)
            .mapToObj(Integer::toString)
            .collect(Collectors.joining(" ", FakeInstallHost.INSTALLER + "#", "\n"));

    @TempDir
    private Path directory;

    @AutoClose
    private UnreliableServer server;

    @BeforeEach
    void serve() throws IOException {
        FakeInstallHost.create(directory);
        publish(BINARY);
        server = new UnreliableServer(directory.resolve("releases"));
    }

    private void publish(String binary) throws IOException {
        ImageScript.write(directory.resolve("releases/download/next/k3s"), binary);
        Files.writeString(
                directory.resolve("releases/download/next/sha256sum-amd64.txt"), Sha256.hex(binary) + "  k3s\n");
    }

    private Shell.Outcome install() {
        return FakeInstallHost.shell(directory)
                .with("no_proxy", "*")
                .with("GITHUB_URL", server.url())
                .with("INSTALL_K3S_VERSION", "next")
                .run(
                        Duration.ofMinutes(1),
                        List.of(
                                "dash",
                                Lab.repository()
                                        .resolve("dist/install/install.sh")
                                        .toString()));
    }

    private Path interruptedDownload() throws IOException {
        server.breakAfter(1000);
        server.failFrom(1000);
        assertThat(install().expectFailure()).contains("run this again to resume");
        assertThat(directory.resolve("bin/k3s")).doesNotExist();
        return directory.resolve("bin/.k3s.new." + Sha256.hex(BINARY));
    }

    private void assertInstalls(String binary) {
        install().expectSuccess();
        assertThat(directory.resolve("bin/k3s")).hasContent(binary);
        assertThat(directory.resolve("bin")).isDirectoryNotContaining("glob:**/.k3s.new*");
    }

    @Test
    void aDownloadContinuesWhileItMakesProgress() {
        server.breakAfter(700);

        assertInstalls(BINARY);

        assertThat(server.offsets()).containsExactly(0, 700, 1400, 2100, 2800, 3500);
    }

    @Test
    void theNextRunResumes() throws IOException {
        interruptedDownload();
        server.recover(true);

        assertInstalls(BINARY);

        assertThat(server.offsets()).containsExactly(0, 999);
    }

    @Test
    void aServerWithoutRangesSendsTheWholeFile() throws IOException {
        interruptedDownload();
        server.recover(false);

        assertInstalls(BINARY);
    }

    @Test
    void aServerWithoutRangesThatAlwaysFailsIsGivenUp() throws IOException {
        interruptedDownload();
        server.recover(false);
        server.breakAfter(1000);

        assertThat(install().expectFailure()).contains("could not download");
    }

    @Test
    void thePartOfAnotherReleaseIsDeleted() throws IOException {
        interruptedDownload();
        server.recover(true);
        publish(FakeInstallHost.INSTALLER);

        assertInstalls(FakeInstallHost.INSTALLER);
    }

    @Test
    void aFileThatAPowerCutHasDamagedIsDownloadedAgain() throws IOException {
        Files.write(interruptedDownload(), new byte[BINARY.length()]);
        server.recover(true);

        assertThat(install().expectFailure()).contains("incomplete or damaged");

        assertInstalls(BINARY);
    }
}
