package io.kvorum.e2e;

import static io.kvorum.e2e.Machines.COMMAND;
import static io.kvorum.e2e.Machines.INSTALL;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** What the pages about recovery, coming from K3s and security tell, on two servers and an agent (h3). One thread. */
final class RecoveryPages {
    /** Which all servers of the cluster have. */
    private final String timings;

    private final PageCommands commands;
    private final Machines machines;

    RecoveryPages(PageCommands commands, String timings) {
        this.commands = commands;
        this.timings = timings;
        this.machines = commands.machines();
    }

    /** The server h2 is reset to itself, and h1 joins it; then the other way round. */
    void resetToOneServer() throws IOException {
        commands.type("h1", "systemctl stop k3s");
        commands.type("h2", "systemctl stop k3s");
        commands.type("h2", "k3s server --cluster-reset");
        commands.type("h2", "systemctl start k3s");
        machines.awaitWhole("h2", 1, "h2");
        machines.kubectl("h2", "get configmap prices -n shop");
        // it began the cluster, so that no setting tells it whom to join
        rejoin("h1", "h2");

        String list = commands.type("h1", "etcdctl member list");
        String member = list.lines()
                .filter(line -> line.contains(", h2-"))
                .findFirst()
                .orElseThrow()
                .replaceFirst(",.*", "");
        commands.type("h1", "etcdctl member remove ID", "ID", member);
        assertThat(machines.members("h1")).hasSize(1);
        // from now on a file says it all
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

    /** A server without its member's data. */
    private void rejoin(String host, String other) {
        commands.type(host, "systemctl stop k3s");
        commands.type(host, "rm -rf /var/lib/rancher/k3s/server/db/etcd");
        commands.type(host, "systemctl start k3s");
        machines.awaitWhole(other, 2, host);
    }

    /** The agent h3 becomes a server of its own, with what is in this snapshot of h1. */
    void moveToNewMachine(String saved) throws IOException {
        LostNode lost = new LostNode(machines);
        lost.useShare(commands.file("apiVersion: storage.k8s.io/v1\nkind: StorageClass\n"));
        lost.giveUp((command, replaced) -> commands.type("h1", command, replaced));
        commands.type("h3", "k3s-agent-uninstall.sh");
        assertThat(machines.root("h3", "ls /usr/local/bin /var/lib/rancher /etc/systemd/system"))
                .doesNotContain("k3s");
        machines.provideUnpacked("h3");
        machines.copy("h1", "h3", SnapshotsPage.FOLDER + saved);
        machines.root("h3", "mv %s /root/snapshot".formatted(SnapshotsPage.FOLDER + saved));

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
        commands.typeAndSeeAll(
                "h3",
                "k3s server --cluster-reset --cluster-reset-restore-path=/path/to/SNAPSHOT --token=TOKEN",
                "/path/to/SNAPSHOT",
                "/root/snapshot",
                "TOKEN",
                commands.token());
        // once more, of the server's own folder
        machines.root(
                "h3",
                "rm /var/lib/rancher/k3s/server/db/reset-flag; mkdir -p %1$s; mv /root/snapshot %1$s%2$s"
                        .formatted(SnapshotsPage.FOLDER, saved));
        assertThat(commands.typeAndSeeAll(
                        "h3",
                        "k3s server --cluster-reset --cluster-reset-restore-path=NAME [--token=...]",
                        "NAME",
                        "on-demand",
                        " [--token=...]",
                        ""))
                .contains(saved);
        commands.type("h3", "systemctl start k3s");
        assertThat(machines.root("h3", "cat /var/lib/rancher/k3s/server/token").strip())
                .isEqualTo(commands.token());
        machines.kubectl("h3", "get configmap prices -n shop");
        assertThat(machines.members("h3")).hasSize(1);
        assertThat(machines.root("h3", "pgrep -x containerd || echo no agent")).contains("no agent");
    }

    /** On the server h3, which it stops in the end. */
    void exchangeAuthoritiesAndTokens() {
        String authority = machines.root("h3", "cat /var/lib/rancher/k3s/server/tls/server-ca.crt");
        commands.type("h3", "k3s certificate rotate-ca");
        machines.root("h3", "systemctl restart k3s");
        assertThat(machines.root("h3", "cat /var/lib/rancher/k3s/server/tls/server-ca.crt"))
                .isNotEqualTo(authority);
        assertThat(commands.type("h3", "k3s secrets-encrypt status")).contains("Disabled, no configuration file found");
        commands.type("h3", "k3s secrets-encrypt enable");
        assertThat(commands.type("h3", "k3s secrets-encrypt rotate-keys")).contains("reencryption finished");
        assertThat(machines.root("h3", "k3s secrets-encrypt status")).contains("Enabled", "reencrypt_finished");
        commands.type("h3", "k3s secrets-encrypt disable");
        String password = commands.token().replaceFirst(".*:", "");
        commands.typeAndSeeAll(
                "h3", "k3s token rotate --token OLD --new-token NEW", "OLD", password, "NEW", "another-password");
        assertThat(machines.root("h3", "cat /var/lib/rancher/k3s/server/token"))
                .endsWith("::server:another-password\n");
        machines.root("h3", "k3s etcd-snapshot save --name rotated; k3s etcd-snapshot verify rotated");
        commands.type("h3", "k3s-killall.sh");
        assertThat(machines.root("h3", "systemctl is-active k3s || true").strip())
                .isEqualTo("inactive");
    }

    /** Takes the server h2 out of the cluster; then its machine has OpenRC, and what the bundles hold. */
    void restoreBundles() throws IOException {
        commands.type("h1", "kubectl delete node NAME", "NAME", "h2");
        Await.until("its member is gone", COMMAND, () -> machines.members("h1").size() == 1);
        commands.type("h2", "k3s-uninstall.sh");
        assertThat(machines.root("h2", "ls /usr/local/bin /var/lib/rancher /etc/systemd/system"))
                .doesNotContain("k3s");
        machines.provideUnpacked("h2");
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
                "the restored server answers",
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

    private void restoreBundle(String command, String bundle, String word, String file) {
        String restore = commands.text(command, "FILE", bundle, word, file);
        machines.tryRoot("h2", INSTALL, "cd /root; " + restore).expectSuccess();
    }
}
