package io.kvorum.e2e.ha;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that with the edge failover profile the pods of a failed server are soon rescheduled. */
@Tag("ha")
class EdgeFailOverTest {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final Duration BAR = Duration.ofSeconds(30);
    private static final Duration SOON = Duration.ofSeconds(90);

    @RegisterExtension
    private static final Lab lab = new Lab("ha", "10.94.0", 3);

    private static final ServerCluster cluster = new ServerCluster(lab);

    @BeforeAll
    static void start() {
        cluster.start("h1", List.of("--cluster-init", "--edge-failover"));
        cluster.awaitReady("h1");
        for (String host : List.of("h2", "h3")) {
            cluster.start(
                    host,
                    List.of(
                            "--server",
                            "https://" + lab.address("h1") + ":6443",
                            "--token",
                            cluster.token("h1"),
                            "--edge-failover"));
            cluster.awaitReady(host);
        }
    }

    @Test
    void aDeploymentsPodsRunElsewhereWithinHalfAMinuteOfAPowerCut() {
        assertThat(cluster.log("h1")).contains("replacementsRunWithin");
        cluster.kubectl("h1", "create", "deployment", "shop", "--image=nginx", "--replicas=3");
        Await.until("three pods", SOON, () -> available("h1").equals("3"));
        String leader = cluster.leader(HOSTS);
        String survivor =
                HOSTS.stream().filter(host -> !host.equals(leader)).findFirst().orElseThrow();
        assertThat(podsOn(survivor, leader)).isPositive();

        lab.powerOff(leader);

        long begun = System.nanoTime();
        Await.until("three pods on the survivors", SOON, () -> runningElsewhere(survivor, leader) == 3);
        Duration took = Duration.ofNanos(System.nanoTime() - begun);
        System.out.println("a Deployment's pods ran elsewhere " + took + " after the leader lost power");
        assertThat(took).isLessThan(BAR);
    }

    private static String available(String by) {
        return cluster.tryKubectl(by, "get", "deployment", "shop", "-o", "jsonpath={.status.availableReplicas}")
                .out();
    }

    private static long podsOn(String by, String node) {
        return pods(by).lines().filter(line -> line.startsWith(node + " ")).count();
    }

    private static long runningElsewhere(String by, String dead) {
        return pods(by).lines()
                .filter(line -> !line.startsWith(dead + " ") && line.endsWith(" True"))
                .count();
    }

    private static String pods(String by) {
        return cluster.tryKubectl(
                        by,
                        "get",
                        "pods",
                        "-l",
                        "app=shop",
                        "-o",
                        "jsonpath={range .items[*]}{.spec.nodeName}{\" \"}{.status.conditions[?(@.type==\"Ready\")].status}{\"\\n\"}{end}")
                .out();
    }
}
