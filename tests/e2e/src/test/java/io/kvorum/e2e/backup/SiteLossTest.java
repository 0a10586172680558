package io.kvorum.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Database;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Backs up PostgreSQL and SQLite under load, destroys all three hosts, and restores from S3 on hosts with other names. */
@Tag("backup")
class SiteLossTest {
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final String PSQL = "kubectl exec db-0 -- psql -qAt -c ";
    private static final String SQLITE = "kubectl exec till -- sqlite3 -cmd '.timeout 20000' /data/db ";

    @RegisterExtension
    private static final Lab lab = new Lab("bks", "10.94.73", 4);

    private final BackupSite site = new BackupSite(lab);

    @TempDir
    Path images;

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void everyCommittedTransactionSurvives() throws IOException {
        S3Server s3 = S3Server.start(site, "h4");
        new Shell()
                .with(
                        "MKIMAGE_CACHE",
                        Lab.repository().resolve(".cache/postgres").toString())
                .run(
                        BackupSite.LIMIT,
                        List.of(
                                Lab.repository().resolve("tests/lab/mkimage").toString(),
                                "--name",
                                "sqlite:1",
                                "--busybox",
                                "--deb",
                                "sqlite3",
                                "--no-gzip",
                                "--out",
                                images.resolve("sqlite.tar").toString()))
                .expectSuccess();
        site.configure("h1", "token: shop\ncluster-init: true\n" + s3.configuration());
        startHosts(0, s3);
        createDatabases();
        for (int run = 1; run <= Integer.getInteger("backup.runs", 10); run++) {
            startLoad();
            String[] committed = site.run(PSQL + "'select max(mtime), count(*) from pgbench_history'")
                    .split("\\|");
            String sales = site.run(SQLITE + "'select max(id) from sales'");
            JsonNode saved = site.json("k3s backup save");
            assertThat(saved.findValuesAsString("consistency")).containsExactly("frozen", "frozen");
            assertThat(site.run("kubectl exec db-0 -- pidof pgbench; kubectl exec till -- pidof sqlite3")
                            .lines())
                    .hasSize(2);

            site.destroy(HOSTS);
            site.run(
                    s3.restoreCommand("shop") + " --map h2-%1$d=h2-%2$d --map h3-%1$d=h3-%2$d".formatted(run - 1, run));
            startHosts(run, s3);
            site.awaitOutput(PSQL + "'select 42'", "42");
            site.awaitOutput(SQLITE + "'select 42'", "42");

            assertPostgresIsIntact();
            assertThat(Long.parseLong(site.run(
                            PSQL + "\"select count(*) from pgbench_history where mtime <= '" + committed[0] + "'\"")))
                    .isGreaterThanOrEqualTo(Long.parseLong(committed[1]));
            assertThat(site.run(
                            SQLITE + "'pragma integrity_check; select count(*) from sales where id <= " + sales + "'"))
                    .isEqualTo("ok\n" + sales);
            site.run("kubectl delete node h1-%1$d h2-%1$d h3-%1$d".formatted(run - 1));
            System.out.printf(
                    "run %d: %s and %s transactions, frozen for %s ms%n",
                    run, committed[1], sales, saved.findValues("freezeMillis"));
        }
        // A restored cluster prunes only its own backups at first.
        String pruned = site.json("k3s backup save").at("/backups/0/name").asString();
        site.run("k3s backup save; k3s backup prune --retention 1; k3s backup verify");
        JsonNode kept = site.json("k3s backup list").path("backups");
        assertThat(kept.findValuesAsString("name")).doesNotContain(pruned);
        assertThat(site.run("%s RESTIC_PASSWORD=shop k3s restic --no-cache -r s3:http://%s/site/shop/cluster snapshots"
                        .formatted(S3Server.CREDENTIALS, s3.endpoint())))
                .contains("\n" + kept.size() + " snapshots");
    }

    private void startHosts(int run, S3Server s3) throws IOException {
        Database.copyImage(lab, "h2");
        Files.copy(
                images.resolve("sqlite.tar"),
                Files.createDirectories(lab.path("h3", BackupSite.DATA + "/agent/images"))
                        .resolve("sqlite.tar"));
        site.cluster.start("h1", List.of("--node-name", "h1-" + run));
        site.cluster.awaitReady("h1");
        for (String host : List.of("h2", "h3")) {
            site.configure(
                    host,
                    "token: shop\nserver: https://" + lab.address("h1") + ":6443\nnode-label: [role=" + host + "]\n"
                            + s3.configuration());
            site.cluster.start(host, List.of("--node-name", host + "-" + run));
        }
        HOSTS.forEach(site.cluster::awaitReady);
    }

    private void createDatabases() {
        site.cluster.apply("h1", """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: db}
                spec:
                  selector: {matchLabels: {app: db}}
                  template:
                    metadata: {labels: {app: db}}
                    spec:
                      nodeSelector: {role: h2}
                      containers: [{name: postgres, image: postgres, imagePullPolicy: IfNotPresent, volumeMounts: [{name: data, mountPath: /data}]}]
                  volumeClaimTemplates:
                  - metadata: {name: data}
                    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                """);
        site.startPod("till", "h3-0", "sqlite:1", "sleep 99999", "data");
        site.awaitOutput(PSQL + "'select 42'", "42");
        site.run("kubectl exec db-0 -- pgbench -i -s 2");
        site.run(
                SQLITE + "'pragma journal_mode=wal; create table sales (id integer primary key, receipt blob unique)'");
    }

    private void startLoad() {
        String before = site.run(PSQL + "'select count(*) from pgbench_history'");
        site.run("kubectl exec db-0 -- sh -c 'pgbench -n -c 2 -R 200 -T 3600 >/dev/null 2>&1 &'");
        site.run("""
                kubectl exec till -- sh -c '(while usleep 10000; do echo "insert into sales (receipt) values (randomblob(300));"; done | sqlite3 -cmd ".timeout 20000" /data/db) >/dev/null 2>&1 &'
                """);
        site.awaitOutput(PSQL + "'select count(*) > " + before + " + 300 from pgbench_history'", "t");
    }

    private void assertPostgresIsIntact() {
        site.run("kubectl exec db-0 -- pg_amcheck --install-missing --heapallindexed postgres");
        assertThat(site.run(PSQL + """
                'select sum(abalance) from pgbench_accounts union select sum(bbalance) from pgbench_branches
                 union select sum(tbalance) from pgbench_tellers union select sum(delta) from pgbench_history'
                """).lines()).hasSize(1);
    }
}
