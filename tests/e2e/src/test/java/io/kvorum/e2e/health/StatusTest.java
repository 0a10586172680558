package io.kvorum.e2e.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code k3s status} while a server on SQLite grows to three servers, and then loses one and two of them. */
@Tag("ha")
@Timeout(900)
final class StatusTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String TLS = "/var/lib/rancher/k3s/server/tls/";
    private static final int DEGRADED = 3;
    private static final int UNAVAILABLE = 4;

    @RegisterExtension
    private static final Lab lab = new Lab("health", "10.94.1", 3);

    private final ServerCluster cluster = new ServerCluster(lab).withTraefik();

    @Test
    void statusFollowsTheClusterUntilItsLastServerStops() {
        oneServerOnSqlite();
        threeHealthyServers();
        noWarningEvents();
        oneServerPoweredOff();
        twoServersPoweredOff();
        restartWithoutQuorum();
    }

    private void oneServerOnSqlite() {
        cluster.start("h1", List.of());
        cluster.awaitReady("h1");

        assertThat(await(0, "1 of 1 ready"))
                .contains("1 of 1 server reachable, leader h1, tolerates no failure", ", S3 none")
                .containsPattern("Datastore: +SQLite, \\d");
    }

    private void threeHealthyServers() {
        for (String host : List.of("h2", "h3")) {
            cluster.join(host, "h1");
            cluster.awaitReady(host);
        }
        cluster.kvorum("h2", "etcd-snapshot", "save");

        assertThat(await(0, " ago, S3 none"))
                .contains("3 of 3 servers reachable", "tolerates 1 more failure", "3 of 3 ready", "in 36")
                .containsPattern("embedded etcd, .* of .* \\(\\d+%\\)")
                .containsPattern("h3 +" + lab.address("h3") + " +(leader|follower) +reachable +\\d+ +v1");
        assertThat(cluster.kvorum("h3", "status", "-o", "json"))
                .containsPattern("\"health\" ?: \"healthy\"")
                .containsPattern("\"reportedBy\" ?: \"h3\"");
        assertThat(request("%{http_code}")).as("without credentials").isEqualTo("401");
    }

    private void noWarningEvents() {
        Await.until(
                "three Traefik pods",
                LIMIT,
                () -> cluster.kubectl("h1", "get", "deployments", "-n", "kube-system")
                        .contains("3/3"));
        assertThat(cluster.kubectl("h1", "get", "events", "-A", "--field-selector=type=Warning"))
                .isBlank();
    }

    private void oneServerPoweredOff() {
        cluster.apply("h1", """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: ledger}
                spec:
                  selector: {matchLabels: {app: ledger}}
                  template:
                    metadata: {labels: {app: ledger}}
                    spec:
                      nodeSelector: {kubernetes.io/hostname: h3}
                      containers: [{name: main, image: 'busybox:1', command: [sleep, '3600'], volumeMounts: [{name: data, mountPath: /data}]}]
                  volumeClaimTemplates:
                  - metadata: {name: data}
                    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
                """);
        assertThat(await(0, "StatefulSet default/ledger would not survive the loss of h3"))
                .contains("2 of 2 available", "1 of 2 workloads survive the loss of any host");
        lab.powerOff("h3");

        assertThat(await(DEGRADED, "2 of 3 servers reachable"))
                .contains("tolerates no failure", "Server h3 (%s) is unreachable.".formatted(lab.address("h3")))
                .contains("2 of 3 ready", "1 of 2 available");
        assertThat(await(DEGRADED, "StatefulSet default/ledger has no available pod: pod ledger-0 is on node h3"))
                .contains("k3s backup restore --node h3");
        assertThat(cluster.command("h1", "k3s", "doctor").out())
                .containsOnlyOnce("does not respond to h1")
                .contains("default/data-ledger-0", "describe statefulset/ledger", "(not checked: h3)")
                .doesNotContain("ufw")
                .doesNotContainPattern("(?m)^skipped .* h3: ");
    }

    private void twoServersPoweredOff() {
        lab.powerOff("h2");

        assertThat(await(UNAVAILABLE, "lost, 1 of 3 servers reachable"))
                .contains("writes need 2 of 3 servers, but h1 reaches only 1", "of 3 ready (last known state)");
        String seconds =
                request("%{time_total}", "--cert", TLS + "client-admin.crt", "--key", TLS + "client-admin.key");
        assertThat(Double.parseDouble(seconds)).as("response time in seconds").isLessThan(1);
    }

    private void restartWithoutQuorum() {
        cluster.stop("h1");
        Shell.Outcome stopped = cluster.command("h1", "k3s", "status");
        assertThat(stopped.exitCode()).isEqualTo(1);
        assertThat(stopped.err()).contains("is not running", "k3s doctor");

        cluster.startAgain("h1");
        assertThat(await(UNAVAILABLE, "of 3 ready (last known state)")).contains("lost, 1 of 3 servers reachable");
    }

    /** Runs the command on h1 until it exits with this code and prints this text, and returns its output. */
    private String await(int exitCode, String text) {
        var last = new AtomicReference<>("");
        Await.until(
                "exit code %d and \"%s\"".formatted(exitCode, text),
                LIMIT,
                () -> {
                    Shell.Outcome outcome = cluster.command("h1", "k3s", "status");
                    last.set(outcome.out() + outcome.err());
                    return outcome.exitCode() == exitCode && outcome.out().contains(text);
                },
                () -> String.valueOf(last.get()));
        System.out.println(last.get());
        return String.valueOf(last.get());
    }

    private static String request(String writeOut, String... credentials) {
        String command = "curl -s -o /dev/null -w '%s' --cacert %sserver-ca.crt %s https://127.0.0.1:6443/v1-k3s/status"
                .formatted(writeOut, TLS, String.join(" ", credentials));
        return lab.exec("h1", LIMIT, "sh", "-c", command).expectSuccess();
    }
}
