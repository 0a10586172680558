package io.kvorum.site.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import io.kvorum.site.node.FakeNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the installer on a host in a directory. */
final class InstallerTest {
    private static final String SKIP_START = "INSTALL_K3S_SKIP_START=true";

    @TempDir
    private Path directory;

    private FakeNode node;
    private Path binary;
    private Path environment;

    @BeforeEach
    void createHost() throws IOException {
        node = new FakeNode(directory);
        binary = node.binary;
        environment = Path.of(node.unit + ".env");
    }

    /** Returns the output. */
    private String install(String exec, String... assignments) throws Exception {
        Map<String, String> variables = new HashMap<>(
                Map.of("PATH", node.path(), "INSTALL_K3S_BIN_DIR", directory + "/bin", "INSTALL_K3S_EXEC", exec));
        for (String assignment : assignments) {
            variables.put(assignment.split("=", 2)[0], assignment.split("=", 2)[1]);
        }
        var output = new StringWriter();
        var writer = new PrintWriter(output);
        new Installer(new InstallHost(directory, directory.resolve("home"), variables, writer, writer), List.of())
                .install(binary);
        binary = node.binary;
        return output.toString();
    }

    private void download(int build, String check) throws IOException {
        binary = FakeNode.release(directory.resolve("bin/.k3s.new"), build, check);
    }

    private String execStart(String exec) throws Exception {
        install(exec);
        return Files.readString(node.unit)
                .replaceFirst("(?s).*\nExecStart=\\S+ ", "")
                .strip();
    }

    private void useOpenRc() throws IOException {
        Files.delete(directory.resolve("run/systemd/system"));
        for (String program : List.of("openrc-run", "rc-service", "rc-update")) {
            node.provide(program, "");
        }
    }

    @Test
    void wordsAreSplitAsInAShellButNotExpanded() throws Exception {
        assertThat(execStart("--a=b<1;c `id` * # ~")).isEqualTo("\"server\" \"--a=b<1;c\" \"`id`\" \"*\" \"#\" \"~\"");
        assertThat(execStart("--x a$HOME 'b%n\nc'")).isEqualTo("\"server\" \"--x\" \"a$$HOME\" \"b%%n\\nc\"");
        assertThat(execStart("--c '*/1 *' --a=\"b 'c\\\" \\d\" e\\ f ''"))
                .isEqualTo("\"server\" \"--c\" \"*/1 *\" \"--a=b 'c\\\" \\\\d\" \"e f\" \"\"");
        assertThat(execStart("server \\\n  --a \\\n\t--b\n--c\\\nd\n"))
                .isEqualTo("\"server\" \"--a\" \"--b\" \"--cd\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--a 'b", "--a \"b", "--token", "sever", "agent"})
    void invalidArgumentsInstallNothing(String exec) {
        assertThatThrownBy(() -> install(exec)).hasMessageMatching(".*(unterminated quote|needs a|must be).*");
        assertThat(node.unit.getParent()).isEmptyDirectory();
    }

    @Test
    void secretsAreOnlyInTheEnvironmentFile() throws Exception {
        assertThat(
                        execStart(
                                "-t pa$$ --notify-url https://a --notify-url=slack=https://b --datastore-endpoint=mysql://u:p@tcp(db)/k --debug"))
                .isEqualTo("\"server\" \"--debug\"");
        assertThat(environment)
                .content()
                .contains(
                        "K3S_TOKEN=\"pa$$\"\n",
                        "KVORUM_NOTIFY_URL=\"https://a slack=https://b\"\n",
                        "K3S_DATASTORE_ENDPOINT=\"mysql://u:p@tcp(db)/k\"\n",
                        "KVORUM_HIDDEN_FLAGS=\"token,notify-url,notify-url,datastore-endpoint\"\n");
        assertThat(Files.getPosixFilePermissions(environment)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunWithoutArgumentsKeepsTheRoleFlagsAndVariables(boolean isOpenRc) throws Exception {
        if (isOpenRc) {
            useOpenRc();
        }
        install(
                "agent --server https://a --token t --node-label 'a=$b \"5%\" \\\n' -x \"it's\"",
                "K3S_NOTE=a\nK3S_B=\"\\'  b", "HTTP_PROXY=p");
        Path unit = directory.resolve(isOpenRc ? "etc/init.d/k3s-agent" : "etc/systemd/system/k3s-agent.service");
        Path file = isOpenRc ? directory.resolve("etc/rancher/k3s/k3s-agent.env") : Path.of(unit + ".env");
        String before = Files.readString(unit) + Files.readString(file);

        assertThat(install("")).contains("nothing changed; k3s-agent was not restarted");

        assertThat(Files.readString(unit) + Files.readString(file)).isEqualTo(before);
        assertThat(install("", "K3S_TOKEN=other")).contains("starting k3s-agent");
        assertThat(file).content().contains("other", "K3S_NOTE", "HTTP_PROXY", "KVORUM_HIDDEN_FLAGS");
    }

    @Test
    void aRunWithoutArgumentsKeepsAHandWrittenUnitsCommand() throws Exception {
        Files.writeString(node.unit, """
                [Service]
                Type=exec
                Environment=EXTRA=--debug
                ExecStart=/opt/k3s --data-dir /srv \\
                    server '--disable' traefik $EXTRA \\

                """);
        Files.writeString(environment, "K3S_TOKEN='a b'\nNO_PROXY=a, *.b\nOWN=it's  1\n");

        assertThat(execStart("")).isEqualToNormalizingWhitespace("--data-dir /srv server '--disable' traefik $EXTRA");
        assertThat(node.unit).content().contains("Type=exec\n", "Environment=EXTRA=--debug\n");
        assertThat(environment).content().contains("K3S_TOKEN=\"a b\"\n", "NO_PROXY=\"a, *.b\"\n", "OWN=\"it's  1\"\n");
    }

    @Test
    void aRunWithoutArgumentsFindsANamedServiceAndAServerWithTheSameUrl() throws Exception {
        install("server", "INSTALL_K3S_NAME=shop", "K3S_URL=https://a");

        assertThat(install("")).contains("k3s-shop was not restarted");
        assertThat(install("", "K3S_URL=https://a")).contains("k3s-shop was not restarted");
    }

    @Test
    void aRunWithoutArgumentsDoesNotReplaceAnUnreadableUnit() throws Exception {
        Files.writeString(node.unit, "");

        assertThatThrownBy(() -> install("")).hasMessageContaining("has no command of k3s to keep");
    }

    @Test
    void aRunWithArgumentsKeepsOnlyTheDataDirectoryAndTheProxy() throws Exception {
        install(
                "-d /srv --tls-san=shop --disable traefik",
                "HTTP_PROXY=p",
                "NO_PROXY=n",
                "K3S_TOKEN=t",
                "K3S_DATA_DIR=" + directory);

        assertThat(install("--cluster-init")).contains("removed --disable --tls-san K3S_TOKEN from k3s");
        assertThat(node.unit).content().contains("\"server\" \"--cluster-init\" \"--data-dir\" \"/srv\" \n");
        assertThat(environment).content().contains("HTTP_PROXY=\"p\"", "NO_PROXY", "K3S_DATA_DIR");

        install("--data-dir=/other", "HTTP_PROXY=");
        assertThat(node.unit).content().doesNotContain("/srv");
        assertThat(environment).content().doesNotContain("\"p\"", "NO_PROXY");
    }

    @Test
    void aRunningServerIsNotJoinedByAnAgent() throws Exception {
        install("");

        assertThatThrownBy(() -> install("", "K3S_URL=https://a"))
                .hasMessageContaining("this host runs k3s, so k3s-agent");
    }

    @Test
    void changingTheReleaseUrlDoesNotRestartTheService() throws Exception {
        install("server", "GITHUB_URL=/media/stick");

        assertThat(install("server", "GITHUB_URL=http://mirror")).contains("nothing changed");
        assertThat(node.installation.releases()).isEqualTo("http://mirror");
        assertThat(install("server", "INSTALL_K3S_FORCE_RESTART=true")).contains("starting k3s");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"true", "exit 1", "echo ok user root; kill -SEGV $$", "echo error release is too old; exit 1"})
    void aCrashedCheckOrAnUnsupportedUpgradeChangesNothingEvenWithoutAStart(String check) throws Exception {
        install("--debug");
        node.provide("systemctl", "[ $1 != is-active ]");
        download(2, check);

        assertThatThrownBy(() -> install("--other", SKIP_START)).hasMessageContaining("k3s was not changed");

        assertThat(node.binary).content().contains("hash=1");
        assertThat(node.unit).content().contains("--debug");
    }

    @Test
    void aReleaseBeforeThePreviousOneIsNotInstalled() throws Exception {
        install("");
        binary = FakeNode.write(
                directory.resolve("bin/.k3s.new"), "#!/bin/sh\necho ok version v1.36.0+kvorum2060.02e6280a\n");

        assertThatThrownBy(() -> install("", SKIP_START)).hasMessageContaining("k3s was not changed");
    }

    @Test
    void theCheckReadsTheNextFlagsAndAToolMayCompleteThemLater() throws Exception {
        install("");
        download(2, "echo ok user root; ! grep -q bad $KVORUM_SERVICE_FILE || { echo error bad flag; exit 1; }");
        assertThatThrownBy(() -> install("--bad")).hasMessageContaining("was not changed");

        assertThat(install("--bad", SKIP_START)).contains("[ERROR] bad flag", "continuing");
    }

    @Test
    void aNewServiceWithABlockedSettingIsNotStarted() throws Exception {
        download(2, "echo \"blocked flag of $KVORUM_SERVICE_FILE\"; exit 1");
        assertThatThrownBy(() -> install("")).hasMessageContaining("was not started");
        assertThat(node.calls()).doesNotContain("restart");

        download(2, "echo \"warning  flag of $KVORUM_SERVICE_FILE\"");
        assertThat(install("")).contains("[WARN]  flag of " + node.unit, "starting k3s");
    }

    @Test
    void aReleaseThatDoesNotStartIsRolledBackAndRemembered() throws Exception {
        install("--debug");
        node.becomeHealthy();
        node.provide("systemctl", "[ $1 != restart ]");
        download(2, FakeNode.HEALTHY);

        assertThatThrownBy(() -> install("--other")).hasMessageContaining("has returned to its previous release");

        assertThat(node.binary).content().contains("hash=1");
        assertThat(node.unit).content().contains("--debug");
        download(2, FakeNode.HEALTHY);
        assertThat(node.installation.hasRejected(binary)).isTrue();
    }

    @Test
    void aRenamedHostKeepsItsNodeWhenItReturnsToThePreviousRelease() throws Exception {
        download(1, FakeNode.HEALTHY);
        NodeRecord.in(directory.resolve("var/lib/rancher/k3s"), NodeFile.NODE_NAME)
                .write("former-name");
        install("");
        assertThat(environment).content().doesNotContain("K3S_NODE_NAME");

        download(0, FakeNode.HEALTHY);
        Files.writeString(
                binary, Files.readString(binary).replace("v1.36.0+kvorum99000000", ReleaseWindow.PREVIOUS_VERSION));
        install("");

        assertThat(environment).content().contains("K3S_NODE_NAME=\"former-name\"");
    }

    @Test
    void aReturnToAnOlderReleaseRejectsTheNewerOne() throws Exception {
        install("");
        node.becomeHealthy();
        download(2, FakeNode.HEALTHY);
        install("");
        assertThat(node.installation.rejectedFile()).doesNotExist();

        download(1, FakeNode.HEALTHY);
        install("");

        download(2, FakeNode.HEALTHY);
        assertThat(node.installation.hasRejected(binary)).isTrue();
    }

    @Test
    void aRunAfterAnInterruptedOneRestartsTheService() throws Exception {
        install("");
        node.becomeHealthy();
        download(2, FakeNode.HEALTHY);
        node.provide("systemctl", "[ $1 != enable ]");
        assertThatThrownBy(() -> install("")).hasMessageContaining("enable");
        node.provide("systemctl", "");
        binary = node.binary;

        assertThat(install("")).contains("starting k3s");
        assertThat(node.state()).isEqualTo("requested");
    }

    @Test
    void linksAndScriptsAreWrittenUnlessTheDirectoryIsReadOnly() throws Exception {
        FakeNode.write(directory.resolve("bin/ctr"), "own");
        install("", "INSTALL_K3S_BIN_DIR_READ_ONLY=true", "INSTALL_K3S_SKIP_ENABLE=true");
        assertThat(directory.resolve("bin").toFile().list()).containsOnly("k3s", "ctr");
        assertThat(node.calls()).doesNotContain("enable", "restart");

        assertThat(install("")).contains("kept the existing " + directory + "/bin/ctr");
        assertThat(directory.resolve("bin/k3s-uninstall.sh"))
                .isExecutable()
                .content()
                .startsWith("#!/bin/sh\nservice=k3s\n");
        assertThat(directory.resolve("bin/k3s-killall.sh")).isExecutable();

        install("", "INSTALL_K3S_SYMLINK=force");
        assertThat(Files.readSymbolicLink(directory.resolve("bin/ctr"))).hasToString("k3s");
    }

    @Test
    void aUserWhoInstalledWithSudoIsAdvisedToUseSudo() throws Exception {
        FakeNode.write(directory.resolve("etc/rancher/k3s/k3s.yaml"), "");

        assertThat(install("")).contains("run: k3s kubectl get nodes");
        assertThat(install("--debug", "SUDO_USER=admin")).contains("run: sudo k3s kubectl get nodes");
    }

    @Test
    void openRcWaitsLongerThanThePodsNeedToStop() throws Exception {
        useOpenRc();

        install("");

        assertThat(directory.resolve("etc/init.d/k3s")).content().contains("retry=\"${retry:-TERM/300/KILL/10}\"\n");
        assertThat(node.calls()).contains("rc-update -q add k3s default", "rc-service k3s restart");
    }
}
