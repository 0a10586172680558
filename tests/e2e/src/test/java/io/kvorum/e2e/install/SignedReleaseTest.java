package io.kvorum.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests dist/sign and the install script's verification, with fake binaries. The first version is signed and installed. */
final class SignedReleaseTest {
    private static final String FUNCTIONS = """
            cd "$0"
            new_key() { openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1"; }
            publish() (
              mkdir -p releases/channels "releases/download/$1"
              sed "s|/etc/rancher/k3s|$PWD/etc|" "$DIST/install/install.sh" >releases/install.sh
              echo "$1" >releases/channels/stable
              cd "releases/download/$1"
              echo "${INSTALLER}echo ok ${2:-$1}" | tee k3s >"kvorum-$1-linux-amd64.tar.gz"
              sha256sum k3s kvorum-* >sha256sum-amd64.txt
            )
            sign() { "$DIST/sign" "$1" releases; }
            """;
    private static final String INSTALL = "dash releases/install.sh";

    @TempDir
    private Path directory;

    @BeforeEach
    void installTheFirstVersion() throws IOException {
        FakeInstallHost.create(directory);
        run("new_key key; publish v1; sign key; " + INSTALL).expectSuccess();
    }

    private Shell.Outcome run(String commands) {
        return FakeInstallHost.shell(directory)
                .with("INSTALLER", FakeInstallHost.INSTALLER)
                .with("DIST", Lab.repository().resolve("dist").toString())
                .with("GITHUB_URL", directory.resolve("releases").toString())
                .run(Duration.ofMinutes(1), List.of("sh", "-ec", FUNCTIONS + commands, directory.toString()));
    }

    @Test
    void aVersionWithTheSameKeyIsInstalled() {
        assertThat(run("publish v2; sign key; " + INSTALL).expectSuccess()).contains("verified the signature of v2");

        assertThat(directory.resolve("bin/k3s")).content().contains("echo ok v2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "publish v2; new_key other; sign other",
                "publish v2; sign key; publish v2 changed",
                "publish v2; sign key; ln -sf /dev/zero releases/download/v2/sha256sum-amd64.txt.sig",
                "publish v2; sign key; : >etc/release-key.pem",
                "publish v2; sign key; ln -sf missing etc/release-key.pem"
            })
    void aVersionWithoutAValidSignatureChangesNothing(String commands) {
        run(commands).expectSuccess();

        assertThat(run(INSTALL).expectFailure()).contains("v2 has no valid signature");

        assertThat(directory.resolve("bin/k3s")).content().contains("echo ok v1");
        assertThat(directory.resolve("bin")).isDirectoryNotContaining("glob:**/.k3s.new*");
    }

    @Test
    void aSignedVersionIsRejectedUnderAnotherName() {
        run("publish v0; sign key; mv releases/download/v0 releases/download/v2")
                .expectSuccess();

        assertThat(run("INSTALL_K3S_VERSION=v2 " + INSTALL).expectFailure()).contains("another version than v2");
    }

    @Test
    void theKeyCanBeReplacedByAnRsaKey() {
        run("openssl genpkey -algorithm RSA -out next; publish v2; sign next; cp releases/release-key.pem etc/; "
                        + INSTALL)
                .expectSuccess();

        assertThat(directory.resolve("bin/k3s")).content().contains("echo ok v2");
    }

    @Test
    void anUnusableKeySignsNothing() {
        assertThat(run("publish v2; sign etc/release-key.pem").expectFailure()).contains("private EC or RSA key");

        assertThat(directory.resolve("releases/download/v2")).isDirectoryNotContaining("glob:**.sig");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "publish v2",
                "publish v2; ln -sf missing etc/release-key.pem",
                "publish v2; sign key; : >releases/download/v2/sha256sum-amd64.txt.sig"
            })
    void aMissingSignatureIsReportedAsMissing(String commands) {
        run(commands).expectSuccess();

        assertThat(run(INSTALL).expectFailure()).contains("the signature of v2 is missing");
        assertThat(directory.resolve("bin/k3s")).content().contains("echo ok v1");
        assertThat(directory.resolve("bin")).isDirectoryNotContaining("glob:**/.k3s.new*");
    }

    @Test
    void anEndlessChecksumFileIsRejected() {
        run("publish v2; sign key; ln -sf /dev/zero releases/download/v2/sha256sum-amd64.txt")
                .expectSuccess();

        assertThat(run(INSTALL).expectFailure()).contains("could not download");
    }

    @Test
    void signingDoesNotChangeAHardLinkedCopy() {
        run("cp -al releases linked; cp -a releases copied; new_key other; sign other")
                .expectSuccess();

        assertThat(run("diff -r linked copied").exitCode()).isZero();
    }
}
