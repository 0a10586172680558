package io.kvorum.e2e.health;

import static io.kvorum.e2e.health.LabPrometheus.LIMIT;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus scrapes one server with SQLite and a small heap, while faults are added one by one. */
@Tag("ha")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ServerAlertsTest {
    private static final String HOST = "h1";

    private static final String WEBHOOK = """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: %1$s}
            webhooks:
              - name: %1$s.example.com
                failurePolicy: %2$s
                clientConfig: {service: {namespace: default, name: missing}}
                rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [%3$s]}]
                sideEffects: None
                admissionReviewVersions: [v1]
            """;

    @RegisterExtension
    private static final Lab lab = new Lab("alert1", "10.135.0", 1);

    private static final ServerCluster cluster = new ServerCluster(lab);
    private static final LabPrometheus prometheus = new LabPrometheus(lab, HOST);

    @BeforeAll
    static void start() throws IOException {
        startServer();
        cluster.awaitReady(HOST);
        prometheus.start(cluster, List.of(HOST));
    }

    private static void startServer(String... flags) {
        List<String> command = new ArrayList<>(List.of("env", "KVORUM_JVM_OPTIONS=-Xmx256m -XX:TieredStopAtLevel=1"));
        command.addAll(Distribution.command("kvorum", "server", "--disable=traefik"));
        command.addAll(LabPrometheus.SERVER_FLAGS);
        command.addAll(List.of(flags));
        lab.spawn(HOST, "kvorum", command);
    }

    @Test
    @Order(1)
    void noAlertFiresOnAHealthyServer() {
        assertThat(prometheus.ruleErrors()).isEmpty();
        prometheus.awaitNoAlerts();
        assertThat(prometheus.query("kvorum_datastore_compaction_lag_revisions"))
                .isNotEmpty();
    }

    @Test
    @Order(2)
    void failingWebhooksRaiseAlerts() {
        cluster.apply(HOST, WEBHOOK.formatted("required", "Fail", "resourcequotas"));
        cluster.apply(HOST, WEBHOOK.formatted("optional", "Ignore", "secrets"));

        Await.until("both webhook alerts", LIMIT, () -> {
            cluster.tryKubectl(HOST, "create", "quota", "test", "--dry-run=server");
            cluster.tryKubectl(HOST, "create", "secret", "generic", "test", "--dry-run=server");
            return prometheus.firingAlerts().containsAll(List.of("KvorumWebhookDown", "KvorumWebhookIgnored"));
        });
    }

    @Test
    @Order(3)
    void expiringCertificateInAChainRaisesAlerts() {
        String script = """
                openssl req -x509 -newkey ed25519 -nodes -keyout /run/expiring.key -subj /CN=expiring -days 3 \
                >>/var/lib/rancher/k3s/server/tls/client-admin.crt
                """;

        lab.exec(HOST, LIMIT, "sh", "-c", script).expectSuccess();

        prometheus.awaitAlerts("KvorumCertificateExpiresSoon", "KvorumCertificateExpiresThisWeek");
    }

    /** The server estimates the heap for finalizers at eight times their size, so few objects reach the limit. */
    @Test
    @Order(4)
    void largeObjectsCauseMemoryPressure(@TempDir Path directory) throws IOException {
        String domain = ("a".repeat(60) + ".").repeat(4) + "com";
        String finalizers = IntStream.range(0, 1500)
                .mapToObj(i -> "\"%s/f%d\"".formatted(domain, i))
                .collect(joining(","));
        String object = """
                {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"generateName": "large-", "finalizers": [%s]}}
                """.formatted(finalizers);
        String file = Files.writeString(directory.resolve("objects.json"), object.repeat(10))
                .toString();

        Await.until(
                "a rejected write",
                LIMIT.multipliedBy(2),
                () -> cluster.tryKubectl(HOST, "create", "--validate=false", "--request-timeout=30s", "-f", file)
                        .err()
                        .contains("near its heap limit"));

        prometheus.awaitAlerts("KvorumMemoryNearLimit", "KvorumMemoryPressure");
        Await.until(
                "the problem in the status",
                LIMIT,
                () -> cluster.command(HOST, "k3s", "status").out().contains("[ServerMemoryPressure/"));
    }

    @Test
    @Order(5)
    void unreachableS3RaisesAnAlert() {
        cluster.stop(HOST);
        startServer(
                "--etcd-snapshot-schedule-cron=@every 20s",
                "--etcd-s3",
                "--etcd-s3-endpoint=127.0.0.1:9",
                "--etcd-s3-insecure",
                "--etcd-s3-bucket=snapshots",
                "--etcd-s3-access-key=test",
                "--etcd-s3-secret-key=test");

        prometheus.awaitAlerts("KvorumS3SnapshotTooOld");
    }

    @Test
    @Order(6)
    void readOnlySnapshotDirectoryRaisesAnAlert() {
        Await.until("a recent snapshot", LIMIT, () -> !prometheus.firingAlerts().contains("KvorumSnapshotTooOld"));
        String directory = "/var/lib/rancher/k3s/server/db/snapshots";

        lab.exec(HOST, LIMIT, "mount", "--bind", "-o", "ro", directory, directory)
                .expectSuccess();

        prometheus.awaitAlerts("KvorumSnapshotTooOld");
    }

    @Test
    @Order(7)
    void smallQuotaRaisesAlerts() {
        cluster.stop(HOST);
        startServer("--etcd-arg=quota-backend-bytes=" + 16 * 1024 * 1024);

        prometheus.awaitAlerts("KvorumDatastoreNearQuota", "KvorumDatastoreAlmostFull");
    }
}
