package io.kvorum.e2e.manual;

import static io.kvorum.e2e.fixture.SystemdHosts.COMMAND;
import static io.kvorum.e2e.fixture.SystemdHosts.INSTALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.SystemdHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** Runs the manual's recovery, migration and rotation procedures on two servers and an agent (h3). Not thread-safe. */
final class RecoveryProcedures {
    /** The etcd timeouts that all servers need, as lines of config.yaml. */
    private final String timings;

    private final ManualCommandRunner commands;
    private final SystemdHosts machines;

    RecoveryProcedures(ManualCommandRunner commands, String timings) {
        this.commands = commands;
        this.timings = timings;
        this.machines = commands.machines();
    }

    /** Resets the cluster to h2 and rejoins h1, then removes h2's member and rejoins h2. */
    void resetToOneServer() throws IOException {
        commands.run("h1", "systemctl stop k3s");
        commands.run("h2", "systemctl stop k3s");
        commands.runWithStderr("h2", "k3s server --cluster-reset");
        commands.run("h2", "systemctl start k3s");
        machines.awaitWhole("h2", 1, "h2");
        machines.kubectl("h2", "get configmap prices -n shop");
        // h1 created the cluster, so it has no --server flag.
        rejoin("h1", "h2");

        String list = commands.run("h1", "etcdctl member list");
        String member = list.lines()
                .filter(line -> line.contains(", h2-"))
                .findFirst()
                .orElseThrow()
                .replaceFirst(",.*", "");
        commands.run("h1", "etcdctl member remove ID", "ID", member);
        assertThat(machines.members("h1")).hasSize(1);
        // From here on, h2 is configured only by config.yaml.
        Files.writeString(
                machines.lab().path("h2", "/etc/rancher/k3s").resolve("config.yaml"),
                commands.file("token: ") + timings);
        machines.root("h2", "INSTALL_K3S_SKIP_START=true sh /media/stick/release/install.sh server");
        assertThat(machines.root("h2", "cat /etc/systemd/system/k3s.service.env"))
                .doesNotContain("K3S_TOKEN");
        rejoin("h2", "h1");
        assertThat(machines.root(
                        "h2",
                        "openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null"
                                + " | openssl x509 -noout -ext subjectAltName"))
                .contains("edge-cluster.local");
        assertThat(machines.root("h2", "cat /etc/rancher/k3s/config.yaml")).contains(commands.token());
    }

    /** Deletes a server's etcd data and waits until it has rejoined. */
    private void rejoin(String host, String other) {
        commands.run(host, "systemctl stop k3s");
        commands.run(host, "rm -rf /var/lib/rancher/k3s/server/db/etcd");
        commands.run(host, "systemctl start k3s");
        machines.awaitWhole(other, 2, host);
    }

    /** Reinstalls the agent h3 as a separate server and restores the named snapshot of h1 on it. */
    void migrateToNewHost(String saved) throws IOException {
        StorageProcedures lost = new StorageProcedures(machines);
        lost.useShare(commands.file("apiVersion: storage.k8s.io/v1\nkind: StorageClass\n"));
        lost.loseNode((command, replaced) -> commands.run("h1", command, replaced));
        commands.run("h3", "k3s-agent-uninstall.sh");
        assertThat(machines.root("h3", "ls /usr/local/bin /var/lib/rancher /etc/systemd/system"))
                .doesNotContain("k3s");
        Distribution.provideImages(machines.lab(), "h3");
        machines.provideUnpacked("h3");
        machines.copy("h1", "h3", BackupProcedures.DIRECTORY + saved);
        machines.root("h3", "mv %s /root/snapshot".formatted(BackupProcedures.DIRECTORY + saved));

        // The restored cluster would supersede the one that the later procedures use.
        machines.lab().cut("h3", "h1", "h2");
        machines.root("h3", "INSTALL_K3S_SKIP_ENABLE=true sh /media/stick/release/install.sh server");
        assertThat(machines.root("h3", "systemctl is-active k3s || true; systemctl is-enabled k3s || true"))
                .isEqualTo("inactive\ndisabled\n");
        assertThat(machines.root(
                        "h3",
                        "cd /media/stick/release; "
                                + commands.text("INSTALL_K3S_SKIP_START=true sh install.sh server --cluster-init") + " "
                                + commands.text("--disable-agent")))
                .doesNotContain("starting");
        assertThat(machines.root("h3", "systemctl is-active k3s || true; systemctl is-enabled k3s"))
                .isEqualTo("inactive\nenabled\n");
        commands.runWithStderr(
                "h3",
                "k3s server --cluster-reset --cluster-reset-restore-path=/path/to/SNAPSHOT --token=TOKEN",
                "/path/to/SNAPSHOT",
                "/root/snapshot",
                "TOKEN",
                commands.token());
        // Restore again, by a name prefix in the server's snapshot directory.
        machines.root(
                "h3",
                "rm /var/lib/rancher/k3s/server/db/reset-flag; mkdir -p %1$s; mv /root/snapshot %1$s%2$s"
                        .formatted(BackupProcedures.DIRECTORY, saved));
        assertThat(commands.runWithStderr(
                        "h3",
                        "k3s server --cluster-reset --cluster-reset-restore-path=NAME [--token=...]",
                        "NAME",
                        "on-demand",
                        " [--token=...]",
                        ""))
                .contains(saved);
        commands.run("h3", "systemctl start k3s");
        assertThat(machines.root("h3", "cat /var/lib/rancher/k3s/server/token").strip())
                .isEqualTo(commands.token());
        machines.kubectl("h3", "get configmap prices -n shop");
        assertThat(machines.members("h3")).hasSize(1);
        assertThat(machines.root("h3", "pgrep -x containerd || echo no agent")).contains("no agent");
    }

    /** Runs on the server h3, and stops it afterwards. */
    void rotateCasKeysAndToken() {
        String previousCa = machines.root("h3", "cat /var/lib/rancher/k3s/server/tls/server-ca.crt");
        commands.run("h3", "k3s certificate rotate-ca");
        machines.root("h3", "systemctl restart k3s");
        assertThat(machines.root("h3", "cat /var/lib/rancher/k3s/server/tls/server-ca.crt"))
                .isNotEqualTo(previousCa);
        assertThat(commands.run("h3", "k3s secrets-encrypt status")).contains("Disabled, no configuration file found");
        commands.run("h3", "k3s secrets-encrypt enable");
        assertThat(commands.run("h3", "k3s secrets-encrypt rotate-keys")).contains("reencryption finished");
        assertThat(machines.root("h3", "k3s secrets-encrypt status")).contains("Enabled", "reencrypt_finished");
        assertThat(machines.root(
                        "h3",
                        commands.text("kubectl get secrets -A -o json") + " | "
                                + commands.text("kubectl replace -f -")))
                .contains("replaced");
        commands.run("h3", "k3s secrets-encrypt disable");
        String password = commands.token().replaceFirst(".*:", "");
        commands.runWithStderr(
                "h3", "k3s token rotate --token OLD --new-token NEW", "OLD", password, "NEW", "another-password");
        assertThat(machines.root("h3", "cat /var/lib/rancher/k3s/server/token"))
                .endsWith("::server:another-password\n");
        machines.root("h3", "k3s etcd-snapshot save --name rotated; k3s etcd-snapshot verify rotated");
        commands.run("h3", "k3s-killall.sh");
        assertThat(machines.root("h3", "systemctl is-active k3s || true").strip())
                .isEqualTo("inactive");
    }

    /** Removes the server h2 from the cluster, switches its host to OpenRC, and restores both bundles there. */
    void restoreBundles() throws IOException {
        commands.run("h1", "kubectl delete node NAME", "NAME", "h2");
        Await.until("its member is gone", COMMAND, () -> machines.members("h1").size() == 1);
        commands.run("h2", "k3s-uninstall.sh");
        assertThat(machines.root("h2", "ls /usr/local/bin /var/lib/rancher /etc/systemd/system"))
                .doesNotContain("k3s");
        Distribution.provideImages(machines.lab(), "h2");
        machines.provideUnpacked("h2");
        machines.lab().cut("h2", "h1");
        OpenRc.replaceSystemd(machines, "h2");

        for (String name : List.of("by-words.bundle", "by-key.bundle", "words", "private.pem")) {
            machines.copy("h1", "h2", "/root/" + name);
        }
        machines.root(
                "h2",
                "cd /media/stick/release; "
                        + commands.text("INSTALL_K3S_SKIP_START=true sh install.sh server --cluster-init")
                        + " --disable-agent --node-name 'h2' --private-registry \"/etc/rancher/k3s/a till's.yaml\""
                        + " --token not-in-the-unit");
        assertThat(machines.root("h2", "cat /etc/init.d/k3s")).doesNotContain("not-in-the-unit");
        assertThat(machines.root(
                        "h2", "sh -n /etc/init.d/k3s; stat -c %a /etc/rancher/k3s/k3s.env; cat /etc/runlevels"))
                .isEqualTo("600\nk3s default\n");
        machines.root("h2", "rm /etc/rancher/k3s/k3s.env");
        restoreBundle("k3s etcd-snapshot restore FILE --identity PRIVATE", "by-key.bundle", "PRIVATE", "private.pem");
        machines.root("h2", "rm -r /var/lib/rancher/k3s/server");
        restoreBundle("k3s etcd-snapshot restore FILE --passphrase-file WORDS", "by-words.bundle", "WORDS", "words");
        machines.root("h2", "rc-service k3s start");
        Await.until(
                "the restored server responds",
                INSTALL,
                () -> machines.tryRoot("h2", "kubectl get configmap prices -n shop")
                                .exitCode()
                        == 0,
                () -> machines.root("h2", "tail -n 40 /var/log/k3s.log"));
        assertThat(machines.root("h2", "cat /var/lib/rancher/k3s/server/token").strip())
                .isEqualTo(commands.token());
        machines.root("h2", "rc-service k3s stop; k3s-uninstall.sh");
        assertThat(machines.root("h2", "ls /usr/local/bin /var/lib/rancher /etc/init.d /var/log /etc/logrotate.d"))
                .doesNotContain("k3s");
        assertThat(machines.root("h2", "cat /etc/runlevels")).isEmpty();
    }

    private void restoreBundle(String command, String bundle, String placeholder, String file) {
        String restore = commands.text(command, "FILE", bundle, placeholder, file);
        machines.tryRoot("h2", INSTALL, "cd /root; " + restore).expectSuccess();
    }
}
