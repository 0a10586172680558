package io.kvorum.e2e.unattended;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The short form of {@link UnattendedSiteTest} and {@link SiteSequencesTest}, without systemd and kubelets. */
final class FormationTest {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final Duration LIMIT = Duration.ofMinutes(4);

    @RegisterExtension
    private final Lab lab = new Lab("form", "10.88.8", 4);

    private final ServerCluster cluster = new ServerCluster(
            lab,
            List.of(
                    "--disable-agent",
                    "--token=6f1c0b7a94d25e38c7a1f04b9d62e853",
                    "--virtual-ip=10.88.8.100",
                    "--bootstrap-expect=3"));

    @Test
    void serversWithTheSameFlagsFormOneClusterWhichAResetSupersedes() {
        form();
        cluster.start("h4", List.of());
        Await.until(
                "a spare",
                LIMIT,
                () -> lab.log("h4", "kvorum").contains("this host is a spare"),
                () -> cluster.log("h4"));
        assertThat(cluster.voters("h1")).isEqualTo(3);
        lab.powerOff("h4");

        lab.kill("h1", "kvorum", "TERM");
        Await.until("the stop of h1", LIMIT, () -> !lab.isRunning("h1", "kvorum"));
        assertThat(reset().expectFailure()).contains("still has a quorum");
        List.of("h2", "h3").forEach(lab::powerOff);
        reset().expectSuccess();
        cluster.start("h1", List.of());
        awaitWrite("h1", "after-reset");
        for (String host : List.of("h2", "h3")) {
            lab.powerOn(host);
            cluster.start(host, List.of());
        }
        awaitWrite("h2", "sale");

        assertThat(cluster.command("h1", "kubectl", "get", "configmaps").expectSuccess())
                .contains("after-reset", "sale");
        Await.until("three voters", LIMIT, () -> cluster.voters("h1") == 3, () -> cluster.log("h3"));
        assertThat(lab.exec("h2", LIMIT, "ls", "/var/lib/rancher/k3s/server/db").expectSuccess())
                .contains("etcd-old-");
    }

    private Shell.Outcome reset() {
        return cluster.command("h1", "k3s", "server", "--cluster-reset");
    }

    private void awaitWrite(String host, String name) {
        Await.until(
                "a write on " + host,
                LIMIT,
                () -> cluster.command(host, "kubectl", "create", "configmap", name)
                                .exitCode()
                        == 0,
                () -> cluster.log(host));
    }

    private void form() {
        HOSTS.forEach(host -> cluster.start(host, List.of()));

        for (String host : HOSTS) {
            Await.until(
                    "three voters on " + host,
                    LIMIT,
                    () -> lab.log(host, "kvorum").contains("the server is ready") && cluster.voters(host) == 3,
                    () -> cluster.log(host));
        }
        assertThat(cluster.command("h2", "k3s", "site", "get", "bootstrap-expect")
                        .expectSuccess())
                .contains("3");
    }
}
