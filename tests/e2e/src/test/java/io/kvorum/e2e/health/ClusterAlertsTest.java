package io.kvorum.e2e.health;

import static io.kvorum.e2e.health.LabPrometheus.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Prometheus scrapes three servers with the sample configuration, first while they are healthy and then while they fail. */
@Tag("ha")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterAlertsTest {
    private static final List<String> SERVERS = List.of("h1", "h2", "h3");

    /** Gives samples to the metrics of scheduling, containers, volumes and Services. */
    private static final String WORKLOAD = """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 16Mi}}}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: writer}
            spec: {selector: {app: writer}, ports: [{port: 80}]}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: writer, labels: {app: writer}}
            spec:
              volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
              containers:
                - name: main
                  image: busybox:1
                  command: [sh, -c, "dd if=/dev/zero of=/data/file bs=4k count=16 conv=fsync; sleep 3600"]
                  resources: {limits: {cpu: 100m, memory: 32Mi}}
                  volumeMounts: [{name: data, mountPath: /data}]
            """;

    @RegisterExtension
    private static final Lab lab = new Lab("alerts", "10.94.2", 4);

    private static final ServerCluster cluster = new ServerCluster(lab, flags());
    private static final LabPrometheus prometheus = new LabPrometheus(lab, "h4");

    private static List<String> flags() {
        List<String> flags = new ArrayList<>(LabPrometheus.SERVER_FLAGS);
        flags.add("--etcd-snapshot-restore-test-interval=10s");
        return flags;
    }

    @BeforeAll
    static void start() throws IOException {
        cluster.form(SERVERS);
        cluster.apply("h1", WORKLOAD);
        cluster.kvorum("h1", "etcd-snapshot", "save");
        prometheus.start(cluster, SERVERS);
    }

    @Test
    @Order(1)
    void everyExpectedMetricOfTheMixinsHasSamples() {
        cluster.etcdctl("h1", "get", "/missing");

        Await.until(
                "samples of every metric",
                LIMIT,
                () -> missingMetrics().isEmpty(),
                () -> String.join("\n", missingMetrics()));
    }

    private static List<String> missingMetrics() {
        Set<String> present = prometheus.query("count by (job, __name__) ({job!=''})").stream()
                .map(labels -> labels.path("job").asString() + " "
                        + labels.path("__name__").asString())
                .collect(Collectors.toSet());
        return MonitoringFiles.mixinMetrics().stream()
                .filter(metric -> metric.state().equals("expected"))
                .map(metric -> metric.job() + " " + metric.name())
                .filter(metric -> !present.contains(metric))
                .toList();
    }

    @Test
    @Order(2)
    void noAlertFiresInAHealthyCluster() {
        assertThat(prometheus.ruleErrors()).isEmpty();
        prometheus.awaitNoAlerts();
        awaitOneSeries("cluster:kvorum_tolerated_failures:count == 1");
    }

    @Test
    @Order(3)
    void dashboardQueriesHaveResults() {
        Await.until(
                "results of every query",
                LIMIT,
                () -> emptyQueries().isEmpty(),
                () -> String.join("\n", emptyQueries()));
    }

    /** Skips the queries that need a fault, S3 or a SQL datastore. */
    private static List<String> emptyQueries() {
        return MonitoringFiles.dashboardQueries().stream()
                .filter(query -> prometheus.query(query).isEmpty())
                .filter(query -> !query.matches(".*(ALERTS|webhook|s3_snapshot|compaction_lag).*"))
                .toList();
    }

    @Test
    @Order(4)
    void corruptSnapshotFailsTheRestoreTest() throws IOException {
        Path snapshot;
        try (var files = Files.list(lab.path("h1", "/var/lib/rancher/k3s/server/db/snapshots"))) {
            snapshot = files.filter(file -> file.getFileName().toString().startsWith("on-demand"))
                    .findFirst()
                    .orElseThrow();
        }
        try (var file = new RandomAccessFile(snapshot.toFile(), "rw")) {
            file.seek(file.length() / 2);
            file.writeBytes("corrupt".repeat(1000));
        }

        prometheus.awaitAlerts("KvorumRestoreTestFailed");
    }

    @Test
    @Order(5)
    void partitionedServerLeavesNoFailureTolerance() {
        lab.cut("h3", "h1", "h2");

        prometheus.awaitAlerts("KvorumServerWithoutLeader", "KvorumNoFailureTolerance", "KvorumNodeUnreachable");
        awaitOneSeries("ALERTS{alertname='KvorumNodeUnreachable', node='h3'}");
    }

    /** Prometheus scrapes each server and evaluates each rule at a different time. */
    private static void awaitOneSeries(String query) {
        Await.until(
                "one series for " + query, LIMIT, () -> prometheus.query(query).size() == 1);
    }

    @Test
    @Order(6)
    void lossOfTwoServersIsLossOfQuorum() {
        lab.powerOff("h3");
        lab.powerOff("h2");

        prometheus.awaitAlerts("KvorumNoQuorum", "KvorumServerDown");
        assertThat(prometheus.query("up{job='etcd'} == 1")).hasSize(1);
    }
}
