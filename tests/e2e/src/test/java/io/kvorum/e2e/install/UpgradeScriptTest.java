package io.kvorum.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.ImageScript;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.model.Sha256;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how an upgrade Plan replaces a node's binary, with the real installer, a fake node and fake releases. */
final class UpgradeScriptTest {
    private static final String WANTED = "v1.36.0+kvorum99000002";

    @TempDir
    private Path directory;

    private ImageScript script;
    private Path program;
    private Path release;
    /** The fake node's process, the only one that the script sees or stops. It is restarted when it exits, as by systemd. */
    private Process process;

    private CompletableFuture<Boolean> restarted;

    @BeforeEach
    void release() throws IOException {
        script = new ImageScript(
                "k3s-upgrade",
                directory,
                text -> text.replace("/host", "")
                        .replace("/proc/", directory + "/proc/")
                        .replace("/dev/termination-log", directory + "/said"));
        script.provide("chroot", "exec \"$@\"");
        process = new ProcessBuilder("sleep", "60").start();
        File shown = shown().toFile();
        File next = directory.resolve("proc/0").toFile();
        restarted = process.onExit().thenApply(_ -> shown.renameTo(next));
        program = directory.resolve("bin/k3s");
        release = directory.resolve("releases/download/" + WANTED);
        publish(programOf("wanted", WANTED));
    }

    private void publish(String binary) throws IOException {
        ImageScript.write(release.resolve("k3s"), binary);
        for (String architecture : List.of("amd64", "arm64")) {
            Files.writeString(
                    release.resolve("sha256sum-%s.txt".formatted(architecture)),
                    "%1$s  k3s\n%1$s  k3s-arm64\n".formatted(Sha256.hex(binary)));
        }
    }

    private static String programOf(String hash, String version) {
        return "#!/bin/sh\nhash=%s\necho 'ok version %s'\n".formatted(hash, version);
    }

    /** The process's directory in the fake /proc. */
    private Path shown() {
        return directory.resolve("proc/" + process.pid());
    }

    private void node(String hash, String version) throws IOException {
        ImageScript.write(program, programOf(hash, version));
        run(hash);
    }

    private void run(String hash) throws IOException {
        hostProcess(directory.resolve("proc/1"));
        hostProcess(shown());
        Files.writeString(shown().resolve("cmdline"), "java\0io.kvorum.cli.Main\0");
        Path address = Files.writeString(directory.resolve("address"), directory.resolve("releases") + "\n");
        Path home = directory.resolve("data/" + hash);
        ImageScript.write(
                home.resolve("bin/k3s"), "#!/bin/sh\nexec %s/bin/k3s \"$@\"\n".formatted(Distribution.DIRECTORY));
        Files.writeString(
                shown().resolve("environ"),
                "KVORUM_ARGUMENTS=server\037\0KVORUM_SELF=%s\0KVORUM_HOME=%s\0KVORUM_RELEASES_FILE=%s\0K3S_DATA_DIR=%s\0"
                        .formatted(program, home, address, directory));
    }

    /** Each process has its own mount namespace, as a service with PrivateTmp=yes does. */
    private static void hostProcess(Path process) throws IOException {
        shell(process, """
                mkdir ns
                ln -s pid:1 ns/pid
                ln -s user:1 ns/user
                ln -s "mnt:$$" ns/mnt
                ln -s / root
                touch exe
                printf 'Uid:\t0\t0\t0\t0\\nCapEff:\t000001ffffffffff\\n' >status
                """);
    }

    private static void shell(Path workingDirectory, String commands) throws IOException {
        Files.createDirectories(workingDirectory);
        new Shell()
                .run(Duration.ofMinutes(1), List.of("sh", "-ec", "cd \"$0\"; " + commands, workingDirectory.toString()))
                .expectSuccess();
    }

    @AfterEach
    void end() {
        process.destroyForcibly();
        assertThat(restarted).succeedsWithin(Duration.ofSeconds(20)); // The directory is removed next.
    }

    private Shell.Outcome upgrade() {
        return upgrade(WANTED);
    }

    private Shell.Outcome upgrade(String version) {
        return script.run(
                new Shell()
                        .with("SYSTEM_UPGRADE_NODE_NAME", "till")
                        .with("no_proxy", "*")
                        .with("SYSTEM_UPGRADE_PLAN_LATEST_VERSION", version.replace('+', '-')),
                "upgrade");
    }

    @Test
    void aNodeThatIsNewerThanThePlanKeepsItsBinary() throws IOException {
        node("newer", "v1.36.0+kvorum10");
        Files.move(release, release.resolveSibling("v1.35.0+kvorum2"));

        assertThat(upgrade("v1.35.0+kvorum2").expectSuccess()).contains("is newer than v1.35.0+kvorum2");

        assertThat(program).content().contains("hash=newer");
        assertThat(process.isAlive()).isTrue();
    }

    @Test
    void aCheckThatCrashesChangesNothing() throws IOException {
        node("older", "v1.36.0+kvorum1");
        publish("#!/bin/sh\n[ $1 != check-config ] || exit 134\n");

        assertThat(upgrade().expectFailure()).contains("check-config exited with status 134");

        assertThat(program).content().contains("hash=older");
        assertThat(program.getParent()).isDirectoryNotContaining("glob:**/.k3s.new*");
    }

    @Test
    void aReleaseThatWasRolledBackIsNotInstalledAgain() throws IOException {
        node("older", "v1.36.0+kvorum1");
        ImageScript.write(
                directory.resolve("rollback/address/rejected-binaries"),
                Sha256.hex(programOf("wanted", WANTED)).substring(0, 16));

        assertThat(upgrade().expectFailure()).contains("has failed on this node before");
    }

    @Test
    void aDamagedDownloadChangesNothing() throws IOException {
        node("older", "v1.36.0+kvorum1");
        Files.writeString(release.resolve("k3s"), "#", StandardOpenOption.APPEND);

        assertThat(upgrade().expectFailure()).contains("incomplete or damaged");

        assertThat(program).content().contains("hash=older");
        assertThat(program.getParent()).isDirectoryNotContaining("glob:**/.k3s.new*");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theNextAttemptCompletesAnInterruptedDownload(boolean withRanges) throws IOException {
        node("older", "v1.36.0+kvorum1");
        try (var server = new UnreliableServer(directory.resolve("releases"))) {
            Files.writeString(directory.resolve("address"), server.url());
            server.breakAfter(10);
            server.failFrom(20);
            assertThat(upgrade().expectFailure()).contains("could not download");
            server.recover(withRanges);

            upgrade().expectSuccess();

            assertThat(server.offsets()).startsWith(0, 9, 18, withRanges ? 27 : 0);
        }
        assertThat(program).hasContent(programOf("wanted", WANTED));
    }

    @Test
    void aDownloadThatWasCompleteIsInstalled() throws IOException {
        node("older", "v1.36.0+kvorum1");
        String wanted = programOf("wanted", WANTED);
        ImageScript.write(directory.resolve("rollback/address/download/%s.part".formatted(Sha256.hex(wanted))), wanted);
        try (var server = new UnreliableServer(directory.resolve("releases"))) {
            Files.writeString(directory.resolve("address"), server.url());

            upgrade().expectSuccess();

            assertThat(server.offsets()).containsExactly(wanted.length() - 1);
        }
        assertThat(program).hasContent(wanted);
    }

    @Test
    void anOlderNodeIsUpgradedAndRestarted() throws IOException {
        node("older", "v1.35.9+kvorum3");

        upgrade().expectSuccess();

        assertThat(program).content().contains("hash=wanted");
        assertThat(restarted).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(true);
    }

    /** An earlier attempt may have stopped between the two steps, for example at its deadline. */
    @Test
    void aNodeWhoseBinaryWasReplacedIsStillRestarted() throws IOException {
        ImageScript.write(program, programOf("wanted", WANTED));
        run("older");

        upgrade().expectSuccess();

        assertThat(restarted).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(true);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sed -i '/Uid/s/0/1000/' status",
                "sed -i s/01ffffffffff/0000a80425fb/ status",
                "ln -sfn pid:2 ns/pid",
                "ln -sfn user:2 ns/user",
                "ln -sfn . root",
                "chmod u+s exe",
                "rm status"
            })
    void aProcessThatOnlyResemblesTheNodeIsIgnored(String difference) throws IOException {
        node("older", "v1.35.9+kvorum3");
        Path other = directory.resolve("proc/00-first");
        Path otherProgram = directory.resolve("tenant/k3s");
        ImageScript.write(otherProgram, programOf("other", "v9.0.0+kvorum1") + "touch \"$0.ran\"\n");
        hostProcess(other);
        Files.copy(shown().resolve("cmdline"), other.resolve("cmdline"));
        Files.writeString(
                other.resolve("environ"),
                Files.readString(shown().resolve("environ")).replace(program.toString(), otherProgram.toString()));
        shell(other, difference);

        upgrade().expectSuccess();

        assertThat(otherProgram.resolveSibling("k3s.ran")).doesNotExist();
        assertThat(program).content().contains("hash=wanted");
    }
}
