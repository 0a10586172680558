package io.kvorum.e2e.manual;

import static io.kvorum.e2e.fixture.SystemdHosts.COMMAND;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.fixture.SystemdHosts;
import java.io.IOException;
import java.util.List;

/** Runs the manual's backup commands on the server h1. Not thread-safe. */
final class BackupProcedures {
    static final String DIRECTORY = "/var/lib/rancher/k3s/server/db/snapshots/";

    private final ManualCommandRunner commands;
    private final SystemdHosts machines;

    BackupProcedures(ManualCommandRunner commands) {
        this.commands = commands;
        this.machines = commands.machines();
    }

    /** Returns the name of a snapshot that remains on h1. Also leaves two bundles in /root. */
    String saveCompareAndRestore() throws IOException {
        machines.kubectl("h1", "create namespace shop");
        machines.kubectl("h1", "create configmap prices -n shop --from-literal=tea=3");
        String earlier = name(commands.run("h1", "k3s etcd-snapshot save --name before-upgrade"));
        assertThat(earlier).startsWith("before-upgrade-h1-");
        machines.kubectl("h1", "create configmap later -n shop --from-literal=a=b");
        String saved = name(commands.run("h1", "k3s etcd-snapshot save"));
        assertThat(saved).startsWith("on-demand-h1-");
        assertThat(commands.run("h1", "k3s etcd-snapshot list")).contains(earlier, saved);
        assertThat(commands.run("h1", "kubectl get etcdsnapshotfiles")).contains(saved);
        assertThat(commands.run("h1", "k3s etcd-snapshot verify NAME", "NAME", saved))
                .contains("is intact");
        assertThat(commands.run("h1", "k3s etcd-snapshot show NAME", "NAME", saved))
                .containsPattern("configmaps +\\d+");
        Shell.Outcome difference = machines.tryRoot(
                "h1", commands.text("k3s etcd-snapshot diff EARLIER LATER", "EARLIER", earlier, "LATER", saved));
        assertThat(difference.exitCode()).isEqualTo(1);
        assertThat(difference.out())
                .contains("+ /registry/configmaps/shop/later")
                .doesNotContain("shop/prices");
        assertThat(commands.run("h1", "k3s etcd-snapshot diff EARLIER LATER", "EARLIER", saved, "LATER", saved))
                .isEmpty();
        assertThat(commands.run("h1", "k3s etcd-snapshot restore --dry-run NAME", "NAME", saved))
                .isNotBlank();
        machines.kubectl("h1", "delete namespace shop --timeout=100s");
        commands.run("h1", "k3s etcd-snapshot restore --namespace shop NAME", "NAME", saved);
        assertThat(machines.kubectl("h1", "get configmap prices -n shop -o jsonpath={.data.tea}"))
                .isEqualTo("3");
        commands.run("h1", "k3s etcd-snapshot delete NAME...", "NAME...", earlier);
        commands.run("h1", "k3s etcd-snapshot prune --name on-demand --snapshot-retention 3");
        assertThat(machines.root("h1", "ls " + DIRECTORY)).contains(saved).doesNotContain(earlier);
        // This is upstream's etcdctl, on the host that runs the test.
        new Shell()
                .with("ETCDCTL_API", "3")
                .run(
                        COMMAND,
                        List.of(
                                "sh",
                                "-c",
                                commands.text("etcdctl snapshot status") + " "
                                        + machines.lab().path("h1", DIRECTORY + saved)))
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

    /** Extracts the snapshot name from the output of a save. */
    private static String name(String output) {
        return output.replaceFirst("(?s).*Snapshot (\\S+) saved.*", "$1");
    }
}
