package io.kvorum.e2e.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests restore tests on a server with SQLite, and then automatic defragmentation after a second server has joined. */
@Tag("ha")
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SelfHealingTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String DATABASE = "/var/lib/rancher/k3s/server/db/";
    private static final String RESULT = "kvorum_etcd_snapshot_restore_test_result{result=\"%s\"}";
    private static final String OFTEN = "--etcd-snapshot-restore-test-interval=10s";
    private static final String SELDOM = "--etcd-snapshot-restore-test-interval=1h";

    @RegisterExtension
    private static final Lab lab = new Lab("health", "10.94.1", 2);

    private static final ServerCluster cluster =
            new ServerCluster(lab, List.of("--secrets-encryption", "--etcd-arg=quota-backend-bytes=90000000"));

    @Test
    @Order(1)
    void restoreTestPassesAndThenDetectsADamagedSnapshot() throws IOException {
        cluster.start("h1", List.of(OFTEN));
        cluster.awaitReady("h1");
        cluster.kubectl("h1", "create", "secret", "generic", "bank", "--from-literal=pin=1234");
        Path snapshot = save("h1");
        awaitMetric("h1", RESULT.formatted("passed"));
        awaitEvent("ETCDSnapshotRestoreTestPassed");

        try (var file = new RandomAccessFile(snapshot.toFile(), "rw")) {
            file.seek(file.length() / 2);
            file.writeBytes("damage");
        }

        awaitMetric("h1", RESULT.formatted("failed"));
        awaitEvent("ETCDSnapshotRestoreTestFailed");
    }

    @Test
    @Order(2)
    void restoreTestResultSurvivesAKillAndLeftoverFilesAreDeleted() throws IOException {
        cluster.kill("h1", "KILL");
        Await.until("the end of the server", LIMIT, () -> !cluster.isRunning("h1"));
        Path scratch = lab.path("h1", DATABASE + "restore-test");
        Files.createDirectories(scratch.resolve("state"));
        cluster.replaceFlag("h1", OFTEN, SELDOM);
        cluster.startAgain("h1");

        awaitMetric("h1", RESULT.formatted("failed"));
        assertThat(metric("h1", "kvorum_etcd_snapshot_last_success_timestamp_seconds"))
                .isPositive();
        Await.until("the deletion of " + scratch, LIMIT, () -> !Files.exists(scratch));
    }

    @Test
    @Order(3)
    void membersRecoverFromNoSpaceAndAreDefragmented(@TempDir Path directory) throws IOException {
        cluster.start(
                "h2",
                List.of(OFTEN, "--server", "https://" + lab.address("h1") + ":6443", "--token", cluster.token("h1")));
        cluster.awaitReady("h2");
        save("h2");
        awaitMetric("h2", RESULT.formatted("passed"));
        fillDatastore(directory);

        cluster.kubectl("h1", "--request-timeout=50s", "delete", "--raw", "/api/v1/namespaces/kube-public/configmaps");
        String revision = find("\"Revision\" : (\\d+)", cluster.etcdctl("h1", "get", "none", "-w", "fields"));
        cluster.etcdctl("h1", "compaction", revision);

        for (String host : List.of("h1", "h2")) {
            awaitMetric(host, "kvorum_datastore_defragmentations_total{result=\"success\"}");
            assertThat(metric(host, "kvorum_datastore_defragmentation_reclaimed_bytes_total"))
                    .isGreaterThan(64 << 20);
            assertThat(lab.log(host, "kvorum")).contains("defragmented the database");
        }
        assertThat(cluster.etcdctl("h1", "alarm", "list")).isBlank();
        cluster.kubectl("h1", "create", "configmap", "writable-again");
        assertThat(cluster.kubectl("h2", "get", "secret", "bank", "-o", "jsonpath={.data.pin}"))
                .isEqualTo("MTIzNA==");
    }

    private static void fillDatastore(Path directory) throws IOException {
        Path manifest = directory.resolve("large.json");
        Files.writeString(manifest, """
                {"apiVersion":"v1","kind":"ConfigMap","metadata":{"generateName":"large-"},"data":{"a":"%s"}}
                """.formatted("x".repeat(1_000_000)));
        String[] create = {"create", "--raw", "/api/v1/namespaces/kube-public/configmaps", "-f", manifest.toString()};
        String error = "";
        for (int megabytes = 0; megabytes < 200 && !error.contains("space exceeded"); megabytes++) {
            error = cluster.tryKubectl("h1", create).err();
        }
        assertThat(error).contains("space exceeded");
        assertThat(cluster.etcdctl("h1", "alarm", "list")).contains("NOSPACE");
    }

    private static Path save(String host) {
        var outcome = cluster.command(host, "kvorum", "etcd-snapshot", "save");
        return lab.path(
                host, DATABASE + "snapshots/" + find("Snapshot (\\S+) saved", outcome.expectSuccess() + outcome.err()));
    }

    private static String find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(text))
                .group(1);
    }

    private static void awaitEvent(String reason) {
        Await.until(
                "the event " + reason,
                LIMIT,
                () -> cluster.tryKubectl("h1", "get", "events").out().contains(reason));
    }

    private static void awaitMetric(String host, String series) {
        Await.until(series + " on " + host, LIMIT, () -> metric(host, series) > 0, () -> cluster.log(host));
    }

    /** Returns 0 for an absent series. */
    private static double metric(String host, String series) {
        return cluster.tryKubectl(host, "get", "--raw", "/metrics")
                .out()
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length() + 1)))
                .sum();
    }
}
