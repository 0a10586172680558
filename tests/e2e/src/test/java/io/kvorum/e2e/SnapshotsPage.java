package io.kvorum.e2e;

import static io.kvorum.e2e.Machines.COMMAND;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;

/** What the page about snapshots tells, on the server h1. One thread. */
final class SnapshotsPage {
    static final String FOLDER = "/var/lib/rancher/k3s/server/db/snapshots/";

    private final PageCommands commands;
    private final Machines machines;

    SnapshotsPage(PageCommands commands) {
        this.commands = commands;
        this.machines = commands.machines();
    }

    /** Leaves one snapshot in h1's folder, which it returns, and two bundles in /root. */
    String saveCompareAndRestore() throws IOException {
        machines.kubectl("h1", "create namespace shop");
        machines.kubectl("h1", "create configmap prices -n shop --from-literal=tea=3");
        String earlier = name(commands.type("h1", "k3s etcd-snapshot save --name before-upgrade"));
        assertThat(earlier).startsWith("before-upgrade-h1-");
        machines.kubectl("h1", "create configmap later -n shop --from-literal=a=b");
        String saved = name(commands.type("h1", "k3s etcd-snapshot save"));
        assertThat(saved).startsWith("on-demand-h1-");
        assertThat(commands.type("h1", "k3s etcd-snapshot list")).contains(earlier, saved);
        assertThat(commands.type("h1", "kubectl get etcdsnapshotfiles")).contains(saved);
        assertThat(commands.type("h1", "k3s etcd-snapshot verify NAME", "NAME", saved))
                .contains("is whole");
        assertThat(commands.type("h1", "k3s etcd-snapshot show NAME", "NAME", saved))
                .containsPattern("configmaps +\\d+");
        Shell.Outcome difference = machines.tryRoot(
                "h1", commands.text("k3s etcd-snapshot diff EARLIER LATER", "EARLIER", earlier, "LATER", saved));
        assertThat(difference.exitCode()).isEqualTo(1);
        assertThat(difference.out())
                .contains("+ /registry/configmaps/shop/later")
                .doesNotContain("shop/prices");
        assertThat(commands.type("h1", "k3s etcd-snapshot diff EARLIER LATER", "EARLIER", saved, "LATER", saved))
                .isEmpty();
        assertThat(commands.type("h1", "k3s etcd-snapshot restore --dry-run NAME", "NAME", saved))
                .isNotBlank();
        machines.kubectl("h1", "delete namespace shop --timeout=100s");
        commands.type("h1", "k3s etcd-snapshot restore --namespace shop NAME", "NAME", saved);
        assertThat(machines.kubectl("h1", "get configmap prices -n shop -o jsonpath={.data.tea}"))
                .isEqualTo("3");
        commands.type("h1", "k3s etcd-snapshot delete NAME...", "NAME...", earlier);
        commands.type("h1", "k3s etcd-snapshot prune --name on-demand --snapshot-retention 3");
        assertThat(machines.root("h1", "ls " + FOLDER)).contains(saved).doesNotContain(earlier);
        // a real etcdctl, of this machine
        new Shell()
                .with("ETCDCTL_API", "3")
                .run(
                        COMMAND,
                        List.of(
                                "sh",
                                "-c",
                                commands.text("etcdctl snapshot status") + " "
                                        + machines.lab().path("h1", FOLDER + saved)))
                .expectSuccess();

        machines.root("h1", """
            cd /root
            echo 'correct horse battery' >words
            openssl genpkey -algorithm X25519 -out private.pem
            openssl pkey -in private.pem -pubout -out public.pem
            """);
        machines.root(
                "h1",
                "cd /root; "
                        + commands.text(
                                "k3s etcd-snapshot save --bundle FILE --passphrase-file WORDS",
                                "FILE",
                                "by-words.bundle",
                                "WORDS",
                                "words"));
        machines.root(
                "h1",
                "cd /root; "
                        + commands.text(
                                "k3s etcd-snapshot save --bundle FILE --recipient PUBLIC",
                                "FILE",
                                "by-key.bundle",
                                "PUBLIC",
                                "public.pem"));
        return saved;
    }

    /** The name in what a save says. */
    private static String name(String said) {
        return said.replaceFirst("(?s).*Snapshot (\\S+) saved.*", "$1");
    }
}
