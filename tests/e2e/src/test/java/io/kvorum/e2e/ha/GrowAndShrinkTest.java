package io.kvorum.e2e.ha;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.ConsistencyChecker;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster of one server grows to five and shrinks to three, while a client writes and reads all the time. */
@Tag("ha")
class GrowAndShrinkTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @RegisterExtension
    private static final Lab lab = new Lab("ha", "10.94.0", 5);

    private static final ServerCluster cluster = new ServerCluster(lab);

    @BeforeAll
    static void start() {
        cluster.begin("h1");
        cluster.awaitReady("h1");
    }

    @Test
    void clusterScalesFromOneToThreeToFiveAndBackToThreeServers() {
        try (var witness = new ConsistencyChecker(lab, "growth", cluster.kubeconfig("h1"), List.of("h1"))) {
            for (String host : List.of("h2", "h3")) {
                cluster.join(host, "h1");
                cluster.awaitReady(host);
            }
            witness.judge("one server became three");
            // Both join at the same time, through different servers.
            cluster.join("h4", "h2");
            cluster.join("h5", "h3");
            cluster.awaitReady("h4");
            cluster.awaitReady("h5");
            assertThat(cluster.voters("h5")).isEqualTo(5);
            witness.ask(List.of("h1", "h2", "h3", "h4", "h5"));
            witness.awaitWrites(20, SOON);
            witness.judge("three servers became five");

            witness.ask(List.of("h3", "h4", "h5"));
            cluster.kubectl("h4", "delete", "node", "h1", "--timeout=60s", "--request-timeout=60s");
            Await.until("the end of the first server", SOON, () -> !cluster.isRunning("h1"), () -> cluster.log("h1"));
            assertThat(cluster.log("h1")).contains("this server was removed from its cluster");
            String id = cluster.etcdctl("h4", "member", "list")
                    .lines()
                    .filter(line -> line.contains(", h2-"))
                    .map(line -> line.substring(0, line.indexOf(',')))
                    .findFirst()
                    .orElseThrow();
            cluster.etcdctl("h4", "member", "remove", id);
            Await.until("the end of the second server", SOON, () -> !cluster.isRunning("h2"), () -> cluster.log("h2"));
            cluster.kubectl("h4", "delete", "node", "h2", "--timeout=60s", "--request-timeout=60s");
            witness.awaitWrites(20, SOON);

            assertThat(cluster.voters("h5")).isEqualTo(3);
            assertThat(cluster.kubectl("h5", "get", "nodes", "-o", "name")).isEqualTo("node/h3\nnode/h4\nnode/h5\n");
            witness.judge("five servers became three");
        }
    }
}
