package io.kvorum.e2e.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that three servers keep a bucket current through an S3 outage, an upgrade, a partition and a restore. */
@Tag("ha")
@Timeout(1500)
class OffSiteSnapshotsTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final List<String> SERVERS = List.of("h1", "h2", "h3");
    private static final String CONFIG = """
            etcd-s3: true
            etcd-s3-bucket: backups
            etcd-s3-folder: site
            etcd-s3-access-key: test-key
            etcd-s3-secret-key: test-secret
            etcd-snapshot-schedule-cron: 0 0 29 2 *
            """;

    @RegisterExtension
    private static final Lab lab = new Lab("offs", "10.157.0", 4);

    private final ServerCluster cluster = new ServerCluster(lab);
    private final S3Host bucket = new S3Host(lab, "h4", "backups", "us-east-1");

    @Test
    void bucketAlwaysReceivesTheNewestData() throws IOException {
        bucket.start("test-key", "test-secret");
        for (String host : SERVERS) {
            bucket.introduceTo(host);
            shell(host, "mkdir -p /etc/rancher/k3s; echo '%s' >/etc/rancher/k3s/config.yaml".formatted(CONFIG));
        }
        cluster.form(SERVERS);
        awaitUploads("initial-h1-", 1);
        failedAndPreUpgradeUploadsArrive();
        memberWithoutQuorumSavesAStaleSnapshot();
        restoreSelectsTheHighestRevision();
        awaitUploads("initial-h1-", 2);
    }

    private void failedAndPreUpgradeUploadsArrive() {
        shell("h4", "cd /var/lib/rancher/bucket; mv data/backups .");
        assertThat(cluster.command("h2", "k3s", "etcd-snapshot", "save").expectFailure())
                .contains("could not upload");
        cluster.stop("h2");
        shell("h2", "echo '3 v1.0.0' >/var/lib/rancher/k3s/server/db/version");
        cluster.startAgain("h2");
        awaitEvent("Failed to save snapshot pre-upgrade-h2-");

        shell("h4", "cd /var/lib/rancher/bucket; mv -T backups data/backups");
        awaitUploads("pre-upgrade-h2-", 1);
        awaitUploads("on-demand-h2-", 1);
    }

    private void memberWithoutQuorumSavesAStaleSnapshot() {
        lab.cut("h3", "h1", "h2");
        Await.until(
                "a write without h3",
                LIMIT,
                () -> cluster.tryKubectl("h1", "label", "namespace", "default", "after=cut")
                                .exitCode()
                        == 0);

        assertThat(saveNightly("h1")).doesNotContain("is stale");
        assertThat(saveNightly("h3")).contains("is stale");
        lab.heal("h3");
        awaitEvent("ETCDSnapshotStale");
    }

    private void restoreSelectsTheHighestRevision() {
        SERVERS.reversed().forEach(cluster::stop);
        // The replaced datastore is damaged, and on a mount point.
        shell(
                "h1",
                "cd /var/lib/rancher/k3s/server/db; find etcd -type f -exec truncate -s 9 {} +; mount --bind etcd etcd");
        assertThat(cluster.kvorum("h1", "server", "--cluster-reset", "--cluster-reset-restore-path=nightly"))
                .contains("resolves to nightly-h1-");
        cluster.startAgain("h1");
        cluster.awaitReady("h1");
        assertThat(cluster.kubectl("h1", "get", "namespaces", "-l", "after=cut"))
                .contains("default");
    }

    private String saveNightly(String host) {
        Shell.Outcome saved = cluster.command(host, "k3s", "etcd-snapshot", "save", "--name", "nightly");
        return saved.expectSuccess() + saved.err();
    }

    private void awaitUploads(String prefix, int count) {
        Await.until(
                prefix + " in the bucket",
                LIMIT,
                () -> bucket.names("site").stream()
                                .filter(name -> name.matches(prefix + "\\d+"))
                                .count()
                        == count,
                () -> cluster.log("h1"));
    }

    private void awaitEvent(String text) {
        Await.until(
                text,
                LIMIT,
                () -> cluster.tryKubectl("h1", "get", "events").out().contains(text));
    }

    private static void shell(String host, String script) {
        lab.exec(host, LIMIT, "sh", "-ec", script).expectSuccess();
    }
}
