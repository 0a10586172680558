package io.kvorum.e2e.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests servers that use another datastore than embedded etcd, without kubelets. */
class DatastoresTest {
    /** Another server may first have to migrate to embedded etcd. */
    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    private static final Duration COMMAND = Duration.ofSeconds(60);
    private static final String SERVICE = "kvorum";

    @RegisterExtension
    private final Lab lab = new Lab("stores", "10.103.0", 2);

    private void serve(String host, String... flags) {
        spawn(host, flags);
        Await.until(
                "the API of " + host,
                START_LIMIT,
                () -> kubectl(host, "get", "--raw", "/readyz").exitCode() == 0,
                () -> lab.log(host, SERVICE));
    }

    private void spawn(String host, String... flags) {
        List<String> command =
                Distribution.command("kvorum", "server", "--disable-agent", "--token=secret", "--node-name=" + host);
        command.addAll(List.of(flags));
        lab.spawn(host, SERVICE, command);
    }

    private Shell.Outcome kubectl(String host, String... arguments) {
        List<String> command = Distribution.command("kubectl", "--kubeconfig", "/etc/rancher/k3s/k3s.yaml");
        command.addAll(List.of(arguments));
        return lab.exec(host, COMMAND, command);
    }

    private String revision(String host, String name) {
        return kubectl(host, "get", "configmap", name, "-o", "jsonpath={.metadata.resourceVersion}")
                .expectSuccess();
    }

    private void end(String host, String signal) {
        lab.kill(host, SERVICE, signal);
        Await.until("the end of " + host, COMMAND, () -> !lab.isRunning(host, SERVICE));
    }

    @Test
    void acknowledgedSqliteWritesSurviveAKillAndASecondServerJoining() {
        serve("h1");
        kubectl("h1", "create", "configmap", "kept", "--from-literal=a=1").expectSuccess();
        String revision = revision("h1", "kept");
        end("h1", "KILL");

        serve("h1"); // The server continues with the existing file.
        assertThat(revision("h1", "kept")).isEqualTo(revision);
        assertThat(lab.path("h1", "/var/lib/rancher/k3s/server/db/etcd")).doesNotExist();
        // The first call starts the etcd API, which on a busy host can exceed the command's timeout.
        Await.until(
                "the key by etcdctl",
                START_LIMIT,
                () -> tool("h1", "etcdctl", "get", "--prefix", "--keys-only", "/registry/configmaps/default/")
                        .out()
                        .contains("/registry/configmaps/default/kept"));
        tool("h1", "kvorum", "etcd-snapshot", "save").expectSuccess();
        assertThat(tool("h1", "kvorum", "etcd-snapshot", "ls").expectSuccess()).contains("on-demand-h1-");

        serve("h2", "--server=https://%s:6443".formatted(lab.address("h1")));
        assertThat(revision("h2", "kept")).isEqualTo(revision);
        assertThat(lab.path("h1", "/var/lib/rancher/k3s/server/db/state.db.migrated"))
                .exists();
        Await.until(
                "two members",
                START_LIMIT,
                () -> tool("h1", "etcdctl", "member", "list").out().lines().count() == 2);
    }

    private Shell.Outcome tool(String host, String program, String... arguments) {
        return lab.exec(host, COMMAND, Distribution.command(program, arguments));
    }

    @Test
    void serversOnOneExternalEtcdFormAClusterAndServeReadsWhileItIsDown() {
        assumeTrue(Shell.has("etcd"), "etcd of Debian is not installed (./check --full provides it)");
        String endpoint = "--datastore-endpoint=http://%s:2379".formatted(lab.address("h1"));
        spawn("h1", endpoint);
        Await.until(
                "a server that waits for its datastore",
                START_LIMIT,
                () -> lab.log("h1", SERVICE).contains("is not available yet"));
        end("h1", "TERM"); // long before it would give up

        startEtcd();
        serve("h1", endpoint);
        serve("h2", endpoint);
        kubectl("h1", "create", "configmap", "shared", "--from-literal=a=1").expectSuccess();
        assertThat(revision("h2", "shared")).isEqualTo(revision("h1", "shared"));

        lab.kill("h1", "etcd", "KILL");
        Await.until(
                "a stale read",
                COMMAND,
                () -> kubectl("h2", "get", "configmap", "shared").err().contains("stale read"));
        assertThat(kubectl("h2", "get", "configmap", "shared").expectSuccess()).contains("shared");
        assertThat(kubectl("h2", "create", "configmap", "refused").expectFailure())
                .contains("has been unreachable");

        startEtcd();
        Await.until(
                "a write",
                COMMAND,
                () -> kubectl("h2", "create", "configmap", "again").exitCode() == 0,
                () -> lab.log("h2", SERVICE));
    }

    @Test
    @Tag("thorough")
    void clusterInitDoesNotSplitServersThatShareADatastore() {
        assumeTrue(Shell.has("etcd"), "etcd of Debian is not installed (./check --full provides it)");
        String endpoint = "--datastore-endpoint=http://%s:2379".formatted(lab.address("h1"));
        startEtcd();
        serve("h1", endpoint);
        kubectl("h1", "create", "configmap", "shared").expectSuccess();

        expectExit("h2", "another server is using the datastore", endpoint, "--cluster-init");
        end("h1", "TERM");
        serve("h2", endpoint, "--cluster-init");
        assertThat(revision("h2", "shared")).isNotEmpty();
        expectExit("h1", "server h2 has migrated", endpoint);
    }

    private void expectExit(String host, String message, String... flags) {
        spawn(host, flags);
        Await.until(
                "the exit of " + host,
                START_LIMIT,
                () -> lab.log(host, SERVICE).contains(message) && !lab.isRunning(host, SERVICE),
                () -> lab.log(host, SERVICE));
    }

    private void startEtcd() {
        lab.spawn(
                "h1",
                "etcd",
                List.of(
                        "etcd",
                        "--data-dir=/var/lib/rancher/etcd",
                        "--listen-client-urls=http://0.0.0.0:2379",
                        "--advertise-client-urls=http://" + lab.address("h1") + ":2379"));
    }
}
