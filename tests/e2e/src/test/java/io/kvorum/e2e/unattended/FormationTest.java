package io.kvorum.e2e.unattended;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The short form of {@link UnattendedSiteTest}, without systemd and kubelets. */
final class FormationTest {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final Duration LIMIT = Duration.ofMinutes(4);

    @RegisterExtension
    private final Lab lab = new Lab("form", "10.88.8", 3);

    private final ServerCluster cluster = new ServerCluster(
            lab,
            List.of(
                    "--disable-agent",
                    "--token=6f1c0b7a94d25e38c7a1f04b9d62e853",
                    "--virtual-ip=10.88.8.100",
                    "--bootstrap-expect=3"));

    @Test
    void serversWithTheSameFlagsFormOneCluster() {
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
