package io.kvorum.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a failed start is reported in one line, exits with a non-zero code and leaves no process running. */
class StartFailureTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String KVORUM = Distribution.program("kvorum").toString();

    @RegisterExtension
    private static final Lab lab = new Lab("fail", "10.98.0", 1);

    @Test
    void invalidRegistryRewriteIsNamed() {
        String script = "echo 'mirrors: {docker.io: {rewrite: {a(: b}}}' >/etc/registries.yaml;"
                + " exec %s server --data-dir /var/lib/rancher/rewrite --private-registry /etc/registries.yaml";

        assertThat(onlyLine(run(script))).contains("/etc/registries.yaml line 1", "is not a valid regular expression");
    }

    @Test
    void missingCniPluginsAreNamed() {
        String script = "unshare --mount sh -c 'for d in /usr/lib/cni /opt/cni/bin " + Distribution.DIRECTORY
                + "/programs/cni; do [ ! -d $d ] || mount -t tmpfs none $d; done; exec %s server --data-dir /tmp/cni'";

        assertThat(onlyLine(run(script))).contains("CNI plugins").contains("install Kvorum again");
    }

    @Test
    void errorNamesThePortInUse() {
        lab.spawn("h1", "taken", List.of("busybox", "nc", "-l", "-p", "7443"));
        String script = "until ss -ltn | grep -q :7443; do :; done; exec %s server --https-listen-port 7443 --data-dir"
                + " /tmp/port";

        assertThat(onlyLine(run(script))).contains("7443").contains("in use");
    }

    @Test
    void aKeyThatOthersMayReadIsRejected() {
        run("%s server --data-dir /tmp/mode --disable-agent --node-ip 192.0.2.1");
        String script =
                "chmod 644 /tmp/mode/server/tls/server-ca.key; exec %s server --data-dir /tmp/mode --disable-agent";

        assertThat(onlyLine(run(script))).contains("server-ca.key").contains("chmod 600");
    }

    @Test
    void errorNamesTheCorruptCertificate() {
        run("%s server --cluster-init --data-dir /tmp/damaged --disable-agent --node-ip 192.0.2.1");
        String script = "echo nonsense >/tmp/damaged/server/tls/client-ca.crt; "
                + "exec %s server --cluster-init --data-dir /tmp/damaged --disable-agent";

        assertThat(onlyLine(run(script))).contains("client-ca.crt").contains("no certificate");
    }

    @Test
    void aDataDiskThatIsNotMountedIsNamed() {
        run("""
                mkdir /var/lib/disk && mount -t tmpfs disk /var/lib/disk || exit
                %s server --data-dir /var/lib/disk/k3s --disable-agent &
                until grep -qs /var/lib/disk /etc/rancher/node/data-mount; do kill -0 $! && sleep 0.1 || exit; done
                kill $! && wait; umount /var/lib/disk
                """).expectSuccess();

        assertThat(onlyLine(run("exec %s server --data-dir /var/lib/disk/k3s --disable-agent")))
                .contains("not mounted at /var/lib/disk");
    }

    @Test
    void aLinkToADiskThatWasNeverMountedIsNamedByEachCommand() {
        run("""
                mkdir /var/lib/ssd && ln -s /var/lib/ssd/k3s /var/lib/linked
                echo 'LABEL=ssd /var/lib/ssd ext4 nofail' >>/etc/fstab
                """).expectSuccess();

        for (String command : List.of("server", "status", "doctor")) {
            assertThat(onlyLine(run("exec %s " + command + " --data-dir /var/lib/linked")))
                    .contains("link /var/lib/linked to /var/lib/ssd/k3s", "not mounted at /var/lib/ssd.");
        }
        run("rmdir /var/lib/ssd").expectSuccess();
    }

    @Test
    void anAddressOfAnotherHostIsReported() {
        assertThat(onlyLine(run("exec %s server --data-dir /tmp/address --disable-agent --node-ip 192.0.2.1")))
                .contains("192.0.2.1");
        assertThat(
                        onlyLine(
                                run(
                                        "exec %s agent --data-dir /tmp/agent --server https://127.0.0.1:7 --token a --node-ip 192.0.2.1")))
                .contains("192.0.2.1 is not assigned to this host");
    }

    @Test
    void invalidYamlConfigFileIsReportedInOneLine() {
        String script = "echo 'a: [' >/tmp/broken.yaml; exec %s server --config /tmp/broken.yaml";

        Shell.Outcome outcome = run(script);

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(onlyLine(outcome)).contains("/tmp/broken.yaml").contains("not valid YAML");
    }

    @Test
    void kubectlReportsACorruptKubeconfig() {
        String script = "mkdir -p /etc/rancher/k3s; echo '{[' >/etc/rancher/k3s/k3s.yaml; exec %s kubectl get nodes";

        assertThat(onlyLine(run(script))).contains("/etc/rancher/k3s/k3s.yaml");
    }

    @Test
    void anotherUserGetsAHintAboutTheKubeconfig() {
        // Mount the distribution at a world-readable path, because the repository may be in a private home directory.
        String script = "mkdir -p /etc/rancher/k3s /run/distribution; rm -f /etc/rancher/k3s/k3s.yaml; "
                + "install -m 600 /dev/null /etc/rancher/k3s/k3s.yaml; "
                + "mount --bind \"$(dirname %s)/..\" /run/distribution; "
                + "exec setpriv --reuid 65534 --clear-groups env HOME=/nonexistent"
                + " /run/distribution/bin/kvorum kubectl get nodes";

        assertThat(onlyLine(run(script))).contains("--write-kubeconfig-mode 644");
    }

    private static Shell.Outcome run(String script) {
        return lab.exec(
                "h1",
                SOON,
                List.of("env", "JAVA_HOME=" + System.getProperty("java.home"), "sh", "-c", script.formatted(KVORUM)));
    }

    private static String onlyLine(Shell.Outcome outcome) {
        String err = outcome.expectFailure();
        List<String> lines = err.lines()
                .filter(line -> !line.matches("\\d{4}-\\d\\d-\\d\\dT.* (INFO|WARN) .*"))
                .toList();
        assertThat(lines).as(err).hasSize(1);
        return lines.getFirst();
    }
}
