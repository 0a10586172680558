package io.kvorum.e2e.volume;

import static io.kvorum.e2e.volume.GuestSite.CLAIM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.health.PageBrowser;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The operations of the manual on one database, in a cluster with WireGuard. */
@Tag("volumes")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class VolumeLifecycleTest {
    private static final String TARGET = "/run/usb";

    @RegisterExtension
    static final Lab LAB = new Lab("vol", "10.89.157", 4);

    private static GuestSite site;
    private static Ledger ledger;

    @BeforeAll
    static void migrateALocalPathDatabase() {
        site = new GuestSite(LAB);
        site.run("mount --mkdir -t tmpfs usb " + TARGET);
        site.begin("--flannel-backend wireguard-native --backup-disable-schedule --backup-target " + TARGET);
        site.deployDatabase("local-path");
        ledger = new Ledger(site, "h2", "h3", "h4");
        ledger.awaitCommit("h2", "h3");

        assertThat(site.run("timeout 300 k3s volume migrate " + CLAIM)).contains("Done");

        assertThat(site.run("kubectl get pvc data-db-0")).contains("Bound", "replicated");
        assertThat(site.run("kubectl get pv"))
                .containsPattern("Retain +Released")
                .containsPattern("Delete +Bound");
        assertIntact();
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(ledger).ifPresent(Ledger::close);
    }

    private static void assertIntact() {
        ledger.awaitCommit("h2", "h3", "h4");
        site.awaitHealthy();
        assertThat(ledger.missing()).isEmpty();
    }

    /** Delays the creation of a file system by more than the time for which a backup waits for a mount. */
    private static void runWithSlowFormatting(String script) {
        List.of("h2", "h3").forEach(host -> site.on(host, """
                cp /usr/sbin/mke2fs /var/mkfs.ext4
                printf '%s\\n' '#!/bin/sh' 'sleep 50' 'exec /var/mkfs.ext4 "$@"' >/var/slow-mkfs
                chmod +x /var/slow-mkfs
                mount --bind /var/slow-mkfs /usr/sbin/mke2fs
                """));
        try {
            site.run(script);
        } finally {
            List.of("h2", "h3").forEach(host -> site.on(host, "umount --lazy /usr/sbin/mke2fs"));
        }
    }

    private static void drain() {
        String owner = site.owner();
        String peer = site.peer();
        site.run("kubectl drain %1$s --ignore-daemonsets --timeout 2m".formatted(owner));
        ledger.awaitCommit(peer);
        site.run("kubectl uncordon " + owner);
    }

    @Test
    @Order(1)
    void theVolumeIsReportedAndReplicatesThroughWireGuard() {
        assertThat(site.run("k3s volume list")).contains(CLAIM, "Healthy", "(mounted)", "(standby)");
        assertThat(site.attempt("h1", "k3s status").out()).contains("1 of 1 with two current copies");
        assertThat(site.run("kubectl get --raw /metrics | grep ^kvorum_volume_current"))
                .contains("} 2");
        site.awaitOutput(
                "kubectl get --raw /api/v1/nodes/%s/proxy/metrics | grep ^kubelet_volume_stats_used_bytes"
                        .formatted(site.owner()),
                "data-db-0");
        assertThat(site.on("h2", "drbdsetup-84 show kvorum-17000 | grep address"))
                .contains("10.42.")
                .doesNotContain(LAB.subnet());
        assertThat(site.failure("k3s volume promote %s --node h2 --accept-data-loss".formatted(CLAIM)))
                .contains("is available");
    }

    @Test
    @Order(1)
    void theStatusPageShowsTheCopies() throws IOException {
        assumeTrue(Files.isExecutable(PageBrowser.DRIVER), "no browser: apt-get install chromium chromium-driver");
        try (var browser = new PageBrowser(LAB.subnet())) {
            browser.open(site.run("k3s status --web | grep -o -m 1 'https://.*#code=.*'"));

            site.until("the table of volumes", () -> browser.text().contains("Replicated volumes"));
            assertThat(browser.text()).contains(CLAIM, "(mounted)", "(standby)");
        }
    }

    @Test
    @Order(2)
    void theSizeIsEnforcedAndCanBeExpandedInUse() {
        assertThat(site.inVolume(CLAIM, "df -m --output=size . | tail -n 1"))
                .asInt()
                .isBetween(200, 256);

        expand("data-db-0", "400Mi");

        assertThat(site.inVolume(CLAIM, "df -m --output=size . | tail -n 1"))
                .asInt()
                .isBetween(340, 400);
        site.inVolume(CLAIM, "fstrim .. || true");
        assertThat(site.on("h2", "du -m %s/*/data | cut -f 1".formatted(GuestSite.COPIES)))
                .as("allocated MiB")
                .asInt()
                .isGreaterThanOrEqualTo(400);
        assertIntact();
    }

    private static void expand(String claim, String size) {
        site.run("kubectl patch pvc %s -p 'spec: {resources: {requests: {storage: %s}}}'".formatted(claim, size));
        site.until("the expansion", () -> site.run("kubectl get pvc " + claim).contains(size));
    }

    @Test
    @Order(3)
    void verificationReportsAndRepairsADamagedBlock() {
        String standby = site.peer();
        String damage = site.on(standby, """
                head -c 4096 /dev/urandom >/run/block
                dd if=/run/block of=$(echo %s/*/data) bs=4096 seek=60000 conv=notrunc oflag=direct status=none
                cksum </run/block
                """.formatted(GuestSite.COPIES));

        site.run("k3s volume verify " + CLAIM);

        site.await(site.peer(), "dmesg | sed -n '/Online verify/,$p' | grep 'Resync done'");
        site.awaitOutput("k3s doctor", "differed in 4 KiB");
        assertThat(site.on(
                        standby, "cksum <$(echo %s/.replaced/default_data-db-0_*/60000)".formatted(GuestSite.COPIES)))
                .isEqualTo(damage);
        assertIntact();
        site.assertCopiesEqual();
    }

    @Test
    @Order(4)
    void aRestoredSnapshotDoesNotPromoteAStaleCopy() {
        String stale = site.owner();
        String current = site.peer();
        site.run("k3s etcd-snapshot save --name before");
        drain();
        LAB.cut(stale, current, "h1");
        ledger.awaitCommit(current);
        site.cluster.stop("h1");
        site.run(
                "k3s server --token secret --cluster-reset --cluster-reset-restore-path %s/server/db/snapshots/before-*"
                        .formatted(GuestSite.DATA));
        LAB.heal(stale);
        LAB.cut(current, stale, "h1");
        site.startServer();

        site.until(
                "the wait for the other copy",
                () -> site.volume(CLAIM).path("message").asString("").endsWith("confirmation of " + current));
        assertThat(site.deviceHas(stale, "ro:Secondary")).isTrue();
        LAB.heal(current);
        site.awaitHealthy();
        assertIntact();
    }

    @Test
    @Order(5)
    void aBackupIsRestoredInPlaceAndToANewClaim() {
        site.addClass("now", "volumeBindingMode: Immediate");
        site.apply(GuestSite.claim("files", "now", "64Mi"));
        site.awaitState("default/files", "Healthy");
        site.inVolume("default/files", "echo saved >file");
        site.run("kubectl annotate pvc data-db-0 kvorum.io/backup=false; k3s backup save");
        site.inVolume("default/files", "echo changed >file");

        site.run("k3s backup restore --claim default/files --replace");
        runWithSlowFormatting("k3s backup restore --claim default/files --to-claim default/copy");

        site.awaitState("default/copy", "Healthy");
        assertThat(List.of(site.inVolume("default/files", "cat file"), site.inVolume("default/copy", "cat file")))
                .containsOnly("saved");
        assertThat(site.on(
                        site.volume("default/files").at("/copies/0/node").asString(),
                        "cat %s/storage/.replaced/default_files_*/file".formatted(GuestSite.DATA)))
                .isEqualTo("changed");
        site.run("kubectl delete pvc files copy");
        site.until("the deletion of both volumes", () -> site.volumes().size() == 1);
        assertThat(site.on("h2", "ls -d %s/pvc-*".formatted(GuestSite.COPIES))).hasLineCount(1);
    }

    @Test
    @Order(5)
    void aDeletedVolumeComesBackWithItsUnsyncedWrites() {
        site.addClass("kept", "volumeBindingMode: Immediate");
        site.apply(GuestSite.claim("notes", "kept", "64Mi"));
        site.awaitState("default/notes", "Healthy");

        deleteAndRestore("notes");

        site.run("kubectl annotate pvc notes kvorum.io/keep-deleted=false");
        site.awaitOutput("kubectl get pv -o yaml", "opted-out");
        site.run("kubectl delete pvc notes");
        site.until("the deletion of the volume", () -> site.volumes().size() == 1);
        assertThat(site.on("h2", "ls -d %s/.replaced/default_notes_* || true".formatted(GuestSite.COPIES))
                        .lines())
                .hasSizeLessThan(2);
    }

    private static void deleteAndRestore(String name) {
        String claim = "default/" + name;
        site.inVolume(claim, "echo last >unsynced");
        site.run("kubectl delete pvc " + name);
        site.until("the deletion of the volume", () -> site.volumes().size() == 1);
        for (String host : List.of("h2", "h3")) {
            assertThat(site.on(
                            host,
                            "debugfs -R 'cat /data/unsynced' %s/.replaced/default_%s_*/data 2>/dev/null"
                                    .formatted(GuestSite.COPIES, name)))
                    .isEqualTo("last");
        }
        site.run("k3s backup restore --claim " + claim);
        site.awaitState(claim, "Healthy");
        assertThat(site.inVolume(claim, "cat unsynced")).isEqualTo("last");
    }

    @Test
    @Order(6)
    void logicalVolumesAreCreatedExpandedKeptAndErased() {
        List.of("h2", "h3").forEach(host -> site.on(host, "vgcreate fast /dev/ubdc"));
        site.addClass("lvm", "parameters: {volumeGroup: fast}");
        site.apply(GuestSite.claim("lvm", "lvm", "64Mi"));
        site.awaitState("default/lvm", "Healthy");

        expand("lvm", "96Mi");

        assertThat(site.on("h2", "lvs")).contains("96.00m");
        deleteAndRestore("lvm");
        site.run("kubectl delete pvc lvm");
        site.until("the deletion of the volume", () -> site.volumes().size() == 1);
        site.run("k3s backup erase --claim default/lvm");
        site.await("h2", "! lvs | grep kvorum");
    }

    @Test
    @Order(6)
    void aClaimWhoseFilesDoNotFitKeepsItsVolume() {
        site.apply(GuestSite.claim("large", "local-path", "32Mi"));
        site.apply("""
                apiVersion: v1
                kind: Pod
                metadata: {name: filler}
                spec:
                  restartPolicy: Never
                  nodeSelector: {kubernetes.io/hostname: h2}
                  containers: [{name: main, image: 'busybox:1', command: [dd, if=/dev/urandom, of=/data/file, bs=1M, count=48], volumeMounts: [{name: data, mountPath: /data}]}]
                  volumes: [{name: data, persistentVolumeClaim: {claimName: large}}]
                """);
        site.awaitOutput("kubectl get pod filler", "Completed");
        String volume =
                site.run("kubectl delete pod filler >/dev/null; kubectl get pvc large -o jsonpath={.spec.volumeName}");

        assertThat(site.failure("timeout 300 k3s volume migrate default/large")).contains("No space left");

        assertThat(site.run("kubectl get pvc large")).contains("Bound", volume, "local-path");
        assertThat(site.on("h2", "stat -c %%s %s/storage/%s_*/file".formatted(GuestSite.DATA, volume)))
                .asInt()
                .isEqualTo(48 << 20);
        site.until("the deletion of the new volume", () -> site.volumes().size() == 1);
        site.run("kubectl delete pvc large; kubectl wait --for delete --timeout 2m pv/" + volume);
    }

    @Test
    @Order(7)
    void aDeletedCopyIsCreatedAgain() {
        site.on(site.peer(), "rm -r %s/pvc-*".formatted(GuestSite.COPIES));

        site.awaitState(CLAIM, "Degraded");
        assertIntact();
        site.assertCopiesEqual();
    }

    @Test
    @Order(7)
    void aFileSystemErrorIsRepaired() {
        String owner = site.owner();
        site.on(
                owner,
                "echo test >/sys/fs/ext4/drbd17000/trigger_fs_error; ! grep -qx 0 /sys/fs/ext4/drbd17000/errors_count");

        site.await(owner, "grep -x 0 /sys/fs/ext4/drbd17000/errors_count");
        assertIntact();
        List.of("h2", "h3").forEach(host -> site.on(host, "kvorum volume check-host"));
    }

    @Test
    @Order(8)
    void oneCopyAfterASiteOutageNeedsACommandAndThenGetsANewPeer() {
        String owner = site.owner();
        List.of("h2", "h3").forEach(host -> LAB.cut(host, "h1"));
        List.of("h2", "h3").forEach(LAB::powerOff);
        site.powerOn(owner);
        LAB.heal(owner);
        site.addAgent("h4");
        site.until(
                "the wait for the other copy",
                () -> site.volume(CLAIM).path("message").asString("").contains("may have later writes"));
        String promote = "k3s volume promote %s --node %s".formatted(CLAIM, owner);

        assertThat(site.failure(promote)).contains("only if its disk failed", "--accept-data-loss");
        assertThat(site.on(owner, "! kvorum volume check-host 2>&1")).contains("only current copy");
        site.run(promote + " --accept-data-loss");

        assertIntact();
        assertThat(site.peer()).isEqualTo("h4");
    }

    @Test
    @Order(9)
    void theCopyOfARevokedNodeIsReplacedOnANodeThatHadAnEarlierCopy() {
        String returning = site.owner().equals("h2") ? "h3" : "h2";
        site.run("k3s node revoke h4");
        Await.until(
                "the end of the link",
                Duration.ofSeconds(20),
                () -> site.deviceHas(site.owner(), "cs:StandAlone"),
                site::evidence);
        ledger.awaitCommit(site.owner());
        LAB.powerOff("h4");
        site.powerOn(returning);
        LAB.heal(returning);

        site.until("a new copy", () -> site.peer().equals(returning));

        assertIntact();
        site.assertCopiesEqual();
    }

    @Test
    @Order(10)
    void aSiteBackupIsRestoredWithoutAnyCopy() {
        ledger.close();
        site.run(
                "kubectl annotate pvc data-db-0 kvorum.io/backup-; kubectl delete pv --timeout 2m -l '!kvorum.io/replicated'; k3s backup save");
        List<String> hosts = List.of(site.owner(), site.peer());
        site.cluster.stop("h1");
        for (String host : hosts) {
            site.killKvorum(host);
            site.on(host, "sh " + Lab.repository().resolve("dist/install/killall.sh"));
            assertThat(site.on(host, "cat /proc/drbd; losetup")).doesNotContain("cs:", GuestSite.COPIES);
            site.on(host, "rm -r %s/pvc-*".formatted(GuestSite.COPIES));
        }

        site.run("rm -r %s/server; k3s backup restore --token secret --backup-target %s"
                .formatted(GuestSite.DATA, TARGET));
        site.startServer();
        hosts.forEach(site::startKvorum);

        site.awaitHealthy();
        assertThat(ledger.missing()).isEmpty();
    }
}
