package io.kvorum.e2e.ha;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests three servers that start at the same time, the first without flags, and without kubelets. */
@Tag("thorough")
class ServersStartedTogetherTest {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    /** The first one starts three times until all have joined. */
    private static final Duration LIMIT = Duration.ofMinutes(6);

    @RegisterExtension
    private final Lab lab = new Lab("atonce", "10.104.0", 3);

    private final ServerCluster cluster = new ServerCluster(lab, List.of("--disable-agent", "--token=secret"));

    @Test
    void serversFormOneClusterEvenIfTheFirstIsKilledWhileMigratingToEtcd() {
        cluster.start("h1", List.of());
        for (String host : List.of("h2", "h3")) {
            cluster.start(host, List.of("--server", "https://%s:6443".formatted(lab.address("h1"))));
        }
        awaitLog("h1", "migrating the cluster to embedded etcd");
        cluster.kill("h1", "KILL");
        Await.until("the end of the first server", LIMIT, () -> !cluster.isRunning("h1"));
        cluster.startAgain("h1");

        for (String host : HOSTS) {
            awaitLog(host, "the server is ready");
        }
        assertThat(cluster.voters("h3")).isEqualTo(3);
        kubectl("h1", "label", "--overwrite", "namespace", "default", "shared=yes");
        // During a short time without a leader, the server responds from its replica.
        Await.until(
                "the label by another server",
                LIMIT,
                () -> kubectl("h2", "get", "namespace", "default", "-o", "jsonpath={.metadata.labels.shared}")
                        .equals("yes"));
        // A slow server joins only after the migration.
        assertThat(lab.log("h2", "kvorum") + lab.log("h3", "kvorum"))
                .contains("this server is migrating from SQLite to embedded etcd");
    }

    private void awaitLog(String host, String words) {
        Await.until(
                "the words \"%s\" in the log of %s".formatted(words, host),
                LIMIT,
                () -> lab.log(host, "kvorum").contains(words),
                () -> cluster.log(host));
    }

    private String kubectl(String host, String... arguments) {
        String[] command = new String[arguments.length + 2];
        command[0] = "--kubeconfig";
        command[1] = "/etc/rancher/k3s/k3s.yaml";
        System.arraycopy(arguments, 0, command, 2, arguments.length);
        return Await.leader(LIMIT, () -> cluster.command(host, "kubectl", command), () -> cluster.log(host))
                .expectSuccess();
    }
}
