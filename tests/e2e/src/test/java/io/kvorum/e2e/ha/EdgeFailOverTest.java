package io.kvorum.e2e.ha;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests which failures move pods and traffic by default. */
@Tag("ha")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EdgeFailOverTest {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    /** Shorter than the heartbeats alone would need. The site benchmark measures the exact time. */
    private static final Duration BAR = Duration.ofSeconds(30);

    private static final Duration SOON = Duration.ofMinutes(3);
    private static final String UNREACHABLE = "routing Services to endpoints on other nodes";
    private static final String REACHABLE = "a node is reachable again";
    private static final String REPORTED = "this node has reported its pods";

    @RegisterExtension
    private static final Lab lab = new Lab("ha", "10.94.0", 3);

    private static final ServerCluster cluster = new ServerCluster(lab);

    private String leader;
    private String follower;
    private String observer;

    @BeforeAll
    static void start() {
        cluster.form(HOSTS);
        cluster.kubectl("h1", "create", "deployment", "shop", "--image=nginx", "--replicas=3");
        cluster.kubectl("h1", "expose", "deployment", "shop", "--port=80");
    }

    @BeforeEach
    void awaitStableCluster() {
        Await.until(
                "three ready pods",
                SOON,
                () -> readyPods("h1").stream()
                                .filter(pod -> pod.contains(" shop-"))
                                .count()
                        == 3);
        Await.until(
                "all nodes are reachable",
                SOON,
                () -> HOSTS.stream()
                        .allMatch(host ->
                                cluster.tryKubectl(host, "get", "--raw", "/api/v1/nodes/" + host + "/proxy/metrics")
                                                .out()
                                                .lines()
                                                .filter(line -> line.matches("kvorum_node_answers\\{.* 1(\\.0)?"))
                                                .count()
                                        == 2));
        leader = cluster.leader(HOSTS);
        List<String> others =
                HOSTS.stream().filter(host -> !host.equals(leader)).toList();
        follower = others.getFirst();
        observer = others.getLast();
    }

    @Test
    @Order(1)
    void restartOfKvorumMovesNeitherPodsNorTraffic() {
        List<String> pods = readyPods(observer);
        long losses = logged(observer, UNREACHABLE);

        cluster.kill(follower, "KILL");
        letOutageLast(7);
        cluster.startAgain(follower);
        cluster.awaitReady(follower);

        assertThat(logged(observer, UNREACHABLE)).isEqualTo(losses);
        // On a busy host, the restart can outlast the node grace period.
        Await.until("the same pods are ready", SOON, () -> readyPods(observer).equals(pods));
    }

    @Test
    @Order(2)
    void lossOfOnlyTheLeadersLinkMovesNoPod() {
        List<String> pods = readyPods(observer);

        lab.cut(follower, leader);
        Await.until("the leader's report", SOON, () -> annotations(follower).contains("unreachable-from"));
        assertThat(annotations(follower)).doesNotContain("host-down");
        lab.heal(follower);

        Await.until(
                "the report is withdrawn", SOON, () -> !annotations(follower).contains("unreachable-from"));
        assertThat(readyPods(observer)).isEqualTo(pods);
    }

    /** Leaves the host as a reset does, but without a missed probe. */
    @Test
    @Order(3)
    void hostThatLostItsPodNetworkGetsTrafficOnlyAfterItHasReportedItsPods() {
        long losses = logged(observer, UNREACHABLE);
        long returns = logged(observer, REACHABLE);
        long reports = logged(follower, REPORTED);

        cluster.kill(follower, "KILL");
        lab.exec(follower, SOON, "sh", "-c", "ip link delete flannel.1 && nft flush ruleset")
                .expectSuccess();
        Await.until("traffic leaves", BAR, () -> logged(observer, UNREACHABLE) > losses);
        cluster.startAgain(follower);

        Await.until("traffic returns", SOON, () -> logged(observer, REACHABLE) > returns);
        assertThat(logged(follower, REPORTED)).isGreaterThan(reports);
    }

    @Test
    @Order(4)
    void podsRunElsewhereSoonAfterTheLeaderLosesPower() {
        assertThat(readyPods(observer)).anyMatch(pod -> pod.startsWith(leader + " "));

        lab.powerOff(leader);

        long begun = System.nanoTime();
        Await.until(
                "three pods on the survivors",
                SOON,
                () -> readyPods(observer).stream()
                                .filter(pod -> !pod.startsWith(leader + " "))
                                .count()
                        == 3);
        Duration took = Duration.ofNanos(System.nanoTime() - begun);
        System.out.println("a Deployment's pods ran elsewhere " + took + " after the leader lost power");
        assertThat(took).isLessThan(BAR);
        cluster.powerOn(leader);
        cluster.awaitReady(leader);
    }

    @Test
    @Order(5)
    void podThatStaysIsReadyAgainAfterANetworkOutage() {
        cluster.kubectl(
                observer, "run", "bare", "--image=nginx", "--overrides={\"spec\":{\"nodeName\":\"" + follower + "\"}}");
        String ready = follower + " bare True";
        Await.until("the pod is ready", SOON, () -> readyPods(observer).contains(ready));

        lab.cut(follower);
        cluster.kubectl(observer, "wait", "--for=condition=Ready=false", "pod/bare", "--timeout=30s");
        lab.heal(follower);

        Await.until("the pod is ready again", SOON, () -> readyPods(observer).contains(ready));
        Await.until(
                "the reports are removed", SOON, () -> !annotations(follower).contains("unreachable-from"));
    }

    @Test
    @Order(6)
    void podWithAHostPathWaitsForItsHostAndKeepsItsData() {
        cluster.apply(observer, """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: till}
                spec:
                  selector: {matchLabels: {app: till}}
                  template:
                    metadata: {labels: {app: till}}
                    spec:
                      containers: [{name: till, image: nginx, volumeMounts: [{name: data, mountPath: /data}]}]
                      volumes: [{name: data, hostPath: {path: /var/lib/till, type: DirectoryOrCreate}}]
                """);
        Await.until("the pod is ready", SOON, () -> !tills(observer).isEmpty());
        List<String> before = tills(observer);
        String host = before.getFirst().split(" ")[0];
        String other = host.equals(observer) ? leader : observer;
        cluster.kubectl(other, "exec", "deployment/till", "--", "sh", "-c", "echo sales >/data/ledger; sync");

        lab.powerOff(host);

        Await.until(
                "the event of the waiting pod",
                SOON,
                () -> cluster.tryKubectl(other, "get", "events", "--field-selector=reason=WaitingForNode")
                        .out()
                        .contains("hostPath /var/lib/till"));
        cluster.powerOn(host);
        cluster.awaitReady(host);
        Await.until("the same pod is ready", SOON, () -> tills(other).equals(before));
        Await.until(
                "the data",
                SOON,
                () -> cluster.tryKubectl(other, "exec", "deployment/till", "--", "cat", "/data/ledger")
                        .out()
                        .equals("sales\n"));
    }

    private static List<String> tills(String by) {
        return readyPods(by).stream().filter(pod -> pod.contains(" till-")).toList();
    }

    private void letOutageLast(int seconds) {
        lab.exec(observer, SOON, "sleep", Integer.toString(seconds)).expectSuccess();
    }

    private String annotations(String node) {
        return cluster.tryKubectl(observer, "get", "node", node, "-o", "jsonpath={.metadata.annotations}")
                .out();
    }

    private static long logged(String host, String message) {
        return lab.log(host, "kvorum")
                .lines()
                .filter(line -> line.contains(message))
                .count();
    }

    /** Returns a line with the node and the name of each ready pod. */
    private static List<String> readyPods(String by) {
        String fields = "{.spec.nodeName} {.metadata.name} {.status.conditions[?(@.type==\"Ready\")].status}";
        return cluster.tryKubectl(by, "get", "pods", "-o", "jsonpath={range .items[*]}" + fields + "{\"\\n\"}{end}")
                .out()
                .lines()
                .filter(line -> line.endsWith(" True"))
                .toList();
    }
}
