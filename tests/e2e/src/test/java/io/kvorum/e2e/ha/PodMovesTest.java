package io.kvorum.e2e.ha;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.TestRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the moves of pods away from healthy nodes: to a node that has their image, and to a host that has returned. */
@Tag("ha")
class PodMovesTest {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final Duration SOON = Duration.ofMinutes(3);

    /** The arguments are the name, the number of replicas, the image, and further fields of the pods' spec. */
    private static final String DEPLOYMENT = """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: %1$s}
            spec:
              replicas: %2$d
              selector: {matchLabels: {app: %1$s}}
              template:
                metadata: {labels: {app: %1$s}}
                spec: {containers: [{name: main, image: "%3$s"}], %4$s}
            """;

    @RegisterExtension
    private static final Lab lab = new Lab("moves", "10.94.7", 4);

    private static final ServerCluster cluster = new ServerCluster(lab);
    private static final TestRegistry registry = new TestRegistry(lab, "h4");

    private static String leader;
    private static String first;
    private static String second;

    @BeforeAll
    static void start() {
        registry.start();
        HOSTS.forEach(registry::configure);
        cluster.form(HOSTS);
    }

    @BeforeEach
    void chooseFollowers() {
        leader = cluster.leader(HOSTS);
        List<String> followers =
                HOSTS.stream().filter(host -> !host.equals(leader)).toList();
        first = followers.getFirst();
        second = followers.getLast();
    }

    @Test
    void podsThatCanNeitherPullNorCopyTheirImageMoveToTheNodeThatHasIt() {
        String image = registry.push("prices", "1", 1, "prices");
        String selector = "nodeSelector: {prices: allowed}";
        cluster.kubectl(leader, "label", "node", first, "prices=allowed");
        cluster.apply(leader, DEPLOYMENT.formatted("holder", 1, image, selector));
        awaitReadyOn("holder", first);
        registry.setAway(true);
        nft(
                second,
                "add table ip copies; add chain ip copies out { type filter hook output priority 0; }; "
                        + "add rule ip copies out ip daddr %s tcp dport 10250 reject with tcp reset"
                                .formatted(lab.address(first)));
        cluster.kubectl(leader, "label", "node", second, "prices=allowed");
        String spec = """
                %s, affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100,
                        preference: {matchFields: [{key: metadata.name, operator: In, values: [%s]}]}}]}}""".formatted(selector, second);

        cluster.apply(leader, DEPLOYMENT.formatted("prices", 1, image, spec));
        cluster.apply(leader, """
                apiVersion: batch/v1
                kind: Job
                metadata: {name: upload}
                spec:
                  backoffLimit: 0
                  template:
                    spec: {restartPolicy: Never, containers: [{name: main, image: "%s", command: [sh, -c, exit]}], %s}
                """.formatted(image, spec));

        awaitReadyOn("prices", first);
        cluster.kubectl(leader, "wait", "--for=condition=Complete", "job/upload", "--timeout=60s");
        assertThat(subjectsOf("MovingToImages")).hasSize(2);
        nft(second, "delete table ip copies");
        registry.setAway(false);
    }

    @Test
    void replicasSpreadAgainAfterAHostReturnsAndNoneIsEverMissing() {
        cluster.kubectl(leader, "label", "node", first, second, "front=allowed");
        String selector = "nodeSelector: {front: allowed}";
        cluster.apply(leader, DEPLOYMENT.formatted("front", 2, "nginx", selector));
        cluster.apply(leader, DEPLOYMENT.formatted("single", 1, "nginx", selector));
        cluster.kubectl(leader, "create", "pdb", "front", "--selector=app=front", "--min-available=100%");
        awaitReadyOn("front", first, second);
        lab.powerOff(second);
        awaitReadyOn("front", first, first);
        awaitReadyOn("single", first);

        cluster.powerOn(second);

        Await.until(
                "one replica on each host",
                SOON,
                () -> {
                    List<String> nodes = readyOn("front");
                    assertThat(nodes).hasSizeGreaterThanOrEqualTo(2);
                    return nodes.equals(List.of(first, second));
                },
                this::evidence);
        assertThat(readyOn("single")).containsExactly(first);
        assertThat(subjectsOf("SpreadingReplicas")).containsExactly("front");
        assertThat(cluster.kubectl(leader, "get", "deployment", "front", "-o", "jsonpath={.metadata.generation}"))
                .isEqualTo("1");
    }

    private void awaitReadyOn(String app, String... nodes) {
        Await.until(app + " on " + List.of(nodes), SOON, () -> readyOn(app).equals(List.of(nodes)), this::evidence);
    }

    /** Returns the sorted nodes of the pods that are ready and not terminating. */
    private List<String> readyOn(String app) {
        String fields =
                "{.spec.nodeName} {.metadata.deletionTimestamp}{.status.conditions[?(@.type==\"Ready\")].status}";
        return cluster.kubectl(
                        leader,
                        "get",
                        "pods",
                        "-l",
                        "app=" + app,
                        "-o",
                        "jsonpath={range .items[*]}" + fields + "{\"\\n\"}{end}")
                .lines()
                .filter(line -> line.endsWith(" True"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .sorted()
                .toList();
    }

    private List<String> subjectsOf(String reason) {
        return cluster.kubectl(
                        leader,
                        "get",
                        "events",
                        "--field-selector=reason=" + reason,
                        "--no-headers",
                        "-o",
                        "custom-columns=:.involvedObject.name")
                .lines()
                .map(String::strip)
                .toList();
    }

    private String evidence() {
        return cluster.tryKubectl(leader, "get", "nodes,pods,events", "-o", "wide")
                .out();
    }

    private static void nft(String host, String commands) {
        lab.exec(host, SOON, "nft", commands).expectSuccess();
    }
}
