package io.kvorum.e2e.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.ContinuousWriter;
import io.kvorum.e2e.fixture.Database;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that a two-server cluster is snapshotted under load, destroyed, and restored on the same and on a fresh host. A database in the
 * cluster keeps all acknowledged rows.
 */
@Order(3)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("thorough")
class SnapshotRestoreTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String SNAPSHOTS = "/var/lib/rancher/k3s/server/db/snapshots/";
    private static final String STORAGE = "/var/lib/rancher/k3s/storage";
    private static final String RESET = "Managed etcd cluster membership has been reset, restart without "
            + "--cluster-reset flag now. Backup and delete ${datadir}/server/db on each peer etcd server and rejoin the nodes";

    @RegisterExtension
    private static final Lab lab = new Lab("snaps", "10.77.61", 3);

    private static final ServerCluster cluster = new ServerCluster(lab);
    private static Database database;
    private static String token;
    /** Every object of what people write, as it was before the snapshot. */
    private static Map<String, String> before;

    @BeforeAll
    static void start() throws IOException {
        database = new Database(cluster);
        Database.copyImage(lab, "h1");
        cluster.begin("h1");
        cluster.awaitReady("h1");
        cluster.join("h2", "h1");
        cluster.awaitReady("h2");
        token = cluster.token("h1");
        Await.until(
                "a namespace",
                SOON,
                () -> cluster.tryKubectl("h1", "create", "namespace", "shop").exitCode() == 0,
                () -> cluster.log("h1"));
        for (int i = 0; i < 5; i++) {
            cluster.kubectl("h1", "create", "configmap", "c" + i, "-n", "shop", "--from-literal=n=" + i);
        }
        cluster.kubectl("h1", "create", "secret", "generic", "s", "-n", "shop", "--from-literal=p=hidden");
        cluster.kubectl("h1", "create", "deployment", "web", "-n", "shop", "--image=web", "--replicas=0");
    }

    @AfterAll
    static void stop() throws IOException {
        if (database != null) {
            database.close();
        }
    }

    @Test
    @Order(1)
    void aDatabaseKeepsItsRowsWhenItsPodIsDeletedAndWhenItsNodeLosesPower() throws IOException {
        database.create("h2", "h1");
        database.write("h2");
        cluster.kubectl("h2", "delete", "pod", "db-0", "--timeout=60s", "--request-timeout=0");
        database.judge("h2");

        database.write("h2");
        cluster.powerCycle("h1");
        cluster.awaitReady("h1");
        database.judge("h1");
    }

    @Test
    @Order(2)
    void aSnapshotIsTakenUnderLoadListedShownAndVerified() {
        try (ContinuousWriter writer = new ContinuousWriter(cluster, List.of("h1", "h2"))) {
            Await.until("some writes", SOON, () -> writer.acknowledged() > 5);
            before = objects("h1");

            String saved = k3s("h1", "etcd-snapshot", "save", "--etcd-s3=false").expectSuccess();
            onHost(
                    "h1",
                    "echo 'correct horse battery' >/var/lib/rancher/words; mkdir -p /var/lib/rancher/k3s/server/manifests;"
                            + " echo '# mine' >/var/lib/rancher/k3s/server/manifests/mine.yaml; echo 'node-label: [a=b]' >/etc/rancher/k3s/config.yaml");
            assertThat(k3s(
                                    "h1",
                                    "etcd-snapshot",
                                    "save",
                                    "--name",
                                    "etcd-snapshot",
                                    "--bundle",
                                    "/var/lib/rancher/site.bundle",
                                    "--passphrase-file",
                                    "/var/lib/rancher/words")
                            .expectSuccess())
                    .contains("Bundle /var/lib/rancher/site.bundle written.");

            assertThat(saved).containsPattern("Snapshot on-demand-h1-\\d+ saved\\.");
            writer.stop();
        }
        assertThat(k3s("h1", "etcd-snapshot", "list").expectSuccess().lines().findFirst())
                .hasValueSatisfying(line -> assertThat(line).containsPattern("Name +Location +Size +Created"));
        Await.until(
                "an object of each snapshot",
                SOON,
                () -> cluster.kubectl("h2", "get", "etcdsnapshotfiles")
                                .lines()
                                .filter(line -> !line.startsWith("local-initial-"))
                                .count()
                        == 3);
        assertThat(cluster.kubectl("h2", "get", "etcdsnapshotfiles"))
                .containsPattern("local-on-demand-h1-\\d+-[0-9a-f]{6} +on-demand-h1-\\d+ +h1 +file://" + SNAPSHOTS);
        Await.until(
                "an Event of each snapshot",
                SOON,
                () -> cluster.kubectl("h2", "get", "events", "-n", "default", "-o", "jsonpath={.items[*].reason}")
                        .contains("ETCDSnapshotCreated"));
        assertThat(k3s("h1", "etcd-snapshot", "verify", "on-demand").expectSuccess())
                .contains("is intact")
                .containsPattern("token +fits")
                .containsPattern("configmaps +\\d+");
        assertThat(k3s("h1", "etcd-snapshot", "verify", "on-demand", "--token", "another")
                        .exitCode())
                .isEqualTo(1);
    }

    @Test
    @Order(3)
    void oneNamespaceIsRestoredIntoTheRunningCluster() {
        cluster.kubectl("h1", "delete", "namespace", "shop", "--timeout=60s");

        String would = k3s("h1", "etcd-snapshot", "restore", "--dry-run", "--namespace", "shop", "on-demand")
                .expectSuccess();
        assertThat(would).contains("configmaps/c0 would be created");
        String output = k3s("h1", "etcd-snapshot", "restore", "--namespace", "shop", "on-demand")
                .expectSuccess();

        assertThat(output).contains("namespaces/shop created", "deployments/web created");
        assertThat(cluster.kubectl("h2", "get", "secret", "s", "-n", "shop", "-o", "jsonpath={.data.p}"))
                .isEqualTo("aGlkZGVu");
        Await.until(
                "the service account of the namespace",
                SOON,
                () -> cluster.tryKubectl("h2", "get", "serviceaccount", "default", "-n", "shop")
                                .exitCode()
                        == 0);
    }

    @Test
    @Order(4)
    void aRestoreRecoversEveryObjectAndTheOtherServerRejoins() throws IOException {
        cluster.kubectl("h1", "delete", "namespace", "shop", "--timeout=60s");
        cluster.kubectl("h1", "create", "configmap", "written-later");
        database.write("h1");
        cluster.stop("h1");
        cluster.stop("h2");

        String wanted = SNAPSHOTS + "etcd-snapshot-" + LocalDate.now(ZoneId.systemDefault());
        String output = k3s("h1", "server", "--cluster-reset", "--cluster-reset-restore-path=" + wanted)
                .expectSuccess();

        assertThat(output).contains("resolves to etcd-snapshot-h1-").contains(RESET);
        assertThat(k3s("h1", "server", "--cluster-reset").expectFailure()).contains("has already been reset");
        cluster.startAgain("h1");
        cluster.awaitReady("h1");
        assertEverythingIsBack("h1");
        database.judge("h1");
        lab.exec("h2", SOON, "rm", "-rf", "/var/lib/rancher/k3s/server/db/etcd").expectSuccess();
        cluster.startAgain("h2");
        cluster.awaitReady("h2");
        assertEverythingIsBack("h2");
    }

    @Test
    @Order(5)
    void aRestoreOnAFreshHostWithAnotherAddressSurvivesAKill() throws IOException {
        cluster.stop("h2");
        cluster.stop("h1");
        Path file;
        try (Stream<Path> found = Files.list(lab.path("h1", SNAPSHOTS))) {
            file = found.filter(each -> each.getFileName().toString().startsWith("on-demand"))
                    .findFirst()
                    .orElseThrow();
        }
        Files.copy(file, lab.path("h3", "/var/lib/rancher").resolve("backup"), StandardCopyOption.REPLACE_EXISTING);

        String path = "--cluster-reset-restore-path=/var/lib/rancher/backup";
        assertThat(k3s("h3", "server", "--cluster-reset", path).expectFailure()).contains("--token");
        assertThat(k3s("h3", "server", "--cluster-reset", path, "--token", "another")
                        .expectFailure())
                .contains("the token does not match");
        cluster.killDuring(
                "h3", "the snapshot contains revision", "k3s", "server", "--cluster-reset", path, "--token", token);
        assertThat(k3s("h3", "server", "--cluster-reset", path, "--token", token)
                        .expectSuccess())
                .contains("h2 (server)", "node h1, path " + STORAGE);
        Database.copyImage(lab, "h3");
        cluster.start("h3", List.of("--node-name", "h1"));
        cluster.awaitReady("h3");

        assertEverythingIsBack("h3");
        assertThat(cluster.etcdctl("h3", "member", "list").lines()).hasSize(1);
        assertThat(cluster.kubectl("h3", "get", "node", "h2", "-o", "jsonpath={.status.conditions[*].reason}"))
                .contains("ClusterRestored");
    }

    @Test
    @Order(6)
    void onAReplacementHostADatabaseWaitsForItsDataInsteadOfStartingEmpty() {
        Await.until(
                "the reason why it waits",
                SOON,
                () -> cluster.kubectl("h3", "get", "events", "-o", "jsonpath={.items[*].message}")
                        .contains("which does not exist on this node; restore the data"));
        assertThat(lab.path("h3", STORAGE)).doesNotExist();

        lab.powerOff("h1"); // the database may still run there
        lab.powerOn("h1");
        new Shell()
                .run(
                        SOON,
                        List.of(
                                "cp",
                                "-a",
                                lab.path("h1", STORAGE).toString(),
                                lab.path("h3", STORAGE).toString()))
                .expectSuccess();

        database.judge("h3");
    }

    @Test
    @Order(7)
    void aBundleRestoresConfigurationAndTokenOnAFreshHost() throws IOException {
        cluster.stop("h3");
        onHost("h2", "rm -rf /var/lib/rancher/k3s/server /etc/rancher /var/lib/rancher/k3s/agent/*.crt");
        for (String name : List.of("site.bundle", "words")) {
            Files.copy(
                    lab.path("h1", "/var/lib/rancher").resolve(name),
                    lab.path("h2", "/var/lib/rancher").resolve(name),
                    StandardCopyOption.REPLACE_EXISTING);
        }

        String output = k3s(
                        "h2",
                        "etcd-snapshot",
                        "restore",
                        "/var/lib/rancher/site.bundle",
                        "--passphrase-file",
                        "/var/lib/rancher/words")
                .expectSuccess();

        assertThat(output).contains("wrote /etc/rancher/k3s/config.yaml").contains(RESET);
        assertThat(lab.path("h2", "/var/lib/rancher/k3s/server/manifests/mine.yaml"))
                .hasContent("# mine\n");
        cluster.start("h2", List.of());
        cluster.awaitReady("h2");
        assertThat(cluster.token("h2")).isEqualTo(token);
        assertEverythingIsBack("h2");
        assertThat(lab.path("h2", "/etc/rancher/k3s/config.yaml")).hasContent("node-label: [a=b]");
    }

    private static void onHost(String host, String script) {
        lab.exec(host, SOON, "sh", "-c", script).expectSuccess();
    }

    private static void assertEverythingIsBack(String host) {
        assertThat(objects(host)).containsAllEntriesOf(before);
        assertThat(cluster.tryKubectl(host, "get", "configmap", "written-later").err())
                .contains("not found");
        cluster.kubectl(host, "label", "configmap", "c0", "-n", "shop", "written-by=" + host, "--overwrite");
        cluster.kubectl(host, "label", "configmap", "c0", "-n", "shop", "written-by-");
    }

    private static Map<String, String> objects(String host) {
        Map<String, String> found = new TreeMap<>();
        String uids = cluster.kubectl(
                host,
                "get",
                "configmaps,secrets,serviceaccounts,deployments,services",
                "-A",
                "-o",
                "jsonpath={range .items[*]}{.kind}/{.metadata.namespace}/{.metadata.name} {.metadata.uid} {.data}{'\\n'}{end}");
        uids.lines()
                // One ConfigMap changes continuously, and a wiped host has a new node password.
                .filter(line -> !line.startsWith("ConfigMap/default/steady"))
                .filter(line -> !line.contains(".node-password.k3s "))
                .map(line -> line.split(" ", 2))
                .forEach(words -> found.put(words[0], words[1]));
        return found;
    }

    private static Shell.Outcome k3s(String host, String... arguments) {
        return cluster.command(host, "k3s", arguments);
    }
}
