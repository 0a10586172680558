package io.kvorum.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Three servers and an agent, with the target peers and a disk on one server, under faults. */
@Tag("backup")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BackupFaultsTest {
    private static final String USB = "/var/lib/usb";
    private static final String TO_USB = "k3s backup save --backup-target " + USB;
    private static final String TO_PEERS = "k3s backup save --backup-target peers";
    private static final List<String> SERVERS = List.of("h1", "h2", "h3");
    private static final String IS_FROZEN =
            "find /sys/fs/cgroup/ -name freezer.state -o -name cgroup.freeze | xargs grep -qsxE 'FROZEN|1'";

    @RegisterExtension
    private static final Lab lab = new Lab("bkf", "10.94.72", 4).withLoopDisks();

    private static final BackupSite site = new BackupSite(lab);

    @BeforeAll
    static void start() {
        SERVERS.forEach(host -> site.configure(
                host,
                "token: first\nagent-token: agent\nbackup-target: [peers, " + USB
                        + "]\nbackup-schedule-cron: '@yearly'\nbackup-retention: 2\nbackup-bandwidth-limit: 4096"));
        site.on("h2", "mkdir " + USB + "; mount -t tmpfs -o size=400m usb " + USB);
        site.cluster.form(SERVERS);
        startAgent();
        site.startPod("till", "h4", "busybox:1", "[ -e /data/sale ] || echo first >/data/sale; sleep 99999", "data");
        site.startPod("stock", "h3", "busybox:1", "sleep 99999", "data");
        site.run("kubectl exec stock -- sh -c 'echo apples >/data/item'");
    }

    @Test
    @Order(1)
    void anOnDemandSnapshotIsCopiedToTheOtherServers() {
        // Only the newest snapshot is copied, so the first snapshots of the other servers must be older.
        for (String host : List.of("h1", "h2")) {
            Await.until(
                    "the first snapshot of " + host,
                    Duration.ofMinutes(5),
                    () -> site.attempt(host, "ls " + BackupSite.DATA + "/server/db/snapshots")
                            .out()
                            .contains("initial-"));
        }
        site.run("kubectl create configmap newer");
        site.on("h3", "k3s etcd-snapshot save --name manual");

        site.awaitOutput(
                "k3s etcd-snapshot verify " + BackupSite.DATA + "/server/db/snapshot-copies/manual-h3-*", "is intact");
    }

    @Test
    @Order(2)
    void theScheduleSavesOneBackupPerTarget() {
        site.awaitOutput("k3s backup list | grep -c ^scheduled", "2");
        assertThat(site.json("k3s backup list").findValuesAsString("consistency"))
                .as("the copies of a catch-up")
                .doesNotContain("frozen");

        JsonNode saved = site.json(TO_PEERS);

        String repository = BackupSite.DATA + "/server/backup/peers/"
                + BackupSite.volume(saved, "stock-data").path("repository").asString();
        assertThat(SERVERS.stream().filter(host -> Files.exists(lab.path(host, repository))))
                .containsExactly("h1");
        assertThat(site.attempt("h2", "k3s doctor").out()).contains("every local-path volume has a backup");
        assertThat(site.run("k3s backup list | grep -c ^scheduled")).isEqualTo("2");
    }

    @Test
    @Order(3)
    void anAgentReachesNoBackup() {
        String curl = "cd " + BackupSite.DATA + "/agent; curl -sk -o /dev/null -w '%{http_code}' ";
        for (String credentials : List.of("--cert client-kubelet.crt --key client-kubelet.key", "-u node:agent")) {
            for (String route : List.of(
                    "backup", "backup-files?target=peers", "backup-job?job=" + UUID.randomUUID(), "snapshot-copy")) {
                assertThat(site.on(
                                "h4",
                                curl + credentials + " 'https://" + lab.address("h1") + ":6443/v1-k3s/" + route + "'"))
                        .as(route)
                        .isEqualTo("403");
            }
        }
    }

    @Test
    @Order(4)
    void hooksSurroundTheFinalPassAndAFailedOneIsReported() {
        hook("pre", "echo dump >/data/dump");
        hook("post", "rm /data/dump");
        assertThat(BackupSite.volume(site.json(TO_USB), "till-data")
                        .path("consistency")
                        .asString())
                .isEqualTo("hook");
        hook("pre", "exit 7");
        assertThat(site.failure(TO_USB)).contains("may be inconsistent", "exit code 7");

        site.run("k3s backup restore --claim default/till-data --to-claim default/copy --to-node h1");

        assertThat(site.run("ls " + site.directory("copy"))).contains("dump");
        assertThat(site.run("kubectl exec till -- ls /data")).doesNotContain("dump");
        site.run(
                "kubectl delete pvc copy; kubectl annotate pod till pre.hook.backup.velero.io/command- post.hook.backup.velero.io/command-");
    }

    @Test
    @Order(4)
    void writesToAMappedFileAfterTheLivePassAreSaved() throws Exception {
        Path volume = lab.path("h4", site.on("h4", "echo " + site.directory("till-data")));
        hook("pre", "touch /data/asked; until [ -e /data/written ]; do usleep 100000; done");
        CompletableFuture<String> save = CompletableFuture.supplyAsync(() -> site.run(TO_USB));
        try (Arena arena = Arena.ofShared();
                var file = new RandomAccessFile(volume.resolve("mapped").toFile(), "rw")) {
            MemorySegment page = file.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, 3, arena);
            Await.until("the hook", BackupSite.LIMIT, () -> {
                page.fill((byte) 'a');
                return Files.exists(volume.resolve("asked"));
            });
            page.fill((byte) 'b');
            Files.createFile(volume.resolve("written"));
            save.get();
        }

        site.run("k3s backup restore --claim default/till-data --to-claim default/mapped --to-node h1");

        assertThat(site.run("cat " + site.directory("mapped") + "/mapped")).isEqualTo("bbb");
        site.run("kubectl delete pvc mapped; kubectl annotate pod till pre.hook.backup.velero.io/command-");
    }

    @Test
    @Order(5)
    void aFreezeHasALimitTripsNoProbeAndEndsWhenKvorumIsKilled() throws Exception {
        // A large sparse file that keeps changing makes the final pass long.
        site.cluster.apply("h1", """
                apiVersion: v1
                kind: Pod
                metadata: {name: probed, annotations: {kvorum.io/backup-freeze-limit: 4s}}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers:
                  - name: main
                    image: busybox:1
                    command: [sh, -c, "truncate -s 6G /data/large; httpd -p 80 -h /etc; while usleep 100000; do touch /data/large; done"]
                    livenessProbe: {httpGet: {port: 80, path: /hosts}, initialDelaySeconds: 5, periodSeconds: 1, timeoutSeconds: 2, failureThreshold: 1}
                    volumeMounts: [{name: data, mountPath: /data}]
                  volumes: [{name: data, persistentVolumeClaim: {claimName: till-data}}]
                """);
        site.awaitOutput("kubectl exec probed -- ls /data", "large");
        assertThat(site.failure(TO_USB)).contains("the freeze reached its limit");
        assertThat(site.run("kubectl get events --field-selector reason=Unhealthy"))
                .isEmpty();

        site.run(
                "kubectl annotate --overwrite pods till probed kvorum.io/backup-freeze-limit=15m; kubectl exec till -- truncate -s 3G /data/large");
        hook("post", "touch /tmp/unlocked");
        CompletableFuture<Shell.Outcome> save = CompletableFuture.supplyAsync(() -> site.attempt("h1", TO_USB));
        Await.until(
                "the freeze",
                BackupSite.LIMIT,
                () -> site.attempt("h4", IS_FROZEN).exitCode() == 0);
        assertThat(site.on("h4", "ls /proc/$(pgrep -f ^/programs/)/root").lines())
                .as("the root directory of restic")
                .containsExactly("programs", "scratch", "volume");
        lab.kill("h4", "kvorum", "KILL");

        Await.until(
                "the thaw",
                Duration.ofSeconds(30),
                () -> site.attempt("h4", IS_FROZEN).exitCode() != 0);
        site.on("h4", "truncate -s 0 " + site.directory("till-data") + "/large");
        startAgent();
        site.awaitOutput("kubectl exec till -- ls /tmp", "unlocked");
        save.get().expectSuccess();
        site.run("kubectl delete pod probed");
    }

    @Test
    @Order(6)
    void aFullTargetDamagesNothingAndTheLimitSlowsUploads() {
        site.run("kubectl exec till -- dd if=/dev/urandom of=/data/large bs=1M count=60");
        site.on("h2", "fallocate -l 280M " + USB + "/ballast");
        assertThat(site.failure(TO_USB)).contains("too full");
        assertThat(site.run("k3s backup verify --backup-target " + USB)).contains("is intact");
        site.on("h2", "rm " + USB + "/ballast");

        long start = System.nanoTime();
        site.run(TO_USB);

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(14));
    }

    @Test
    @Order(7)
    void aPowerCutDuringAnUploadDamagesNothing() throws Exception {
        CompletableFuture<Shell.Outcome> save = CompletableFuture.supplyAsync(() -> site.attempt("h1", TO_PEERS));
        site.run("timeout 200 sh -c 'until find " + BackupSite.DATA
                + "/server/backup/peers -size +4M | grep -q .; do sleep 0.01; done'");
        site.cluster.powerCycle("h1");
        assertThat(save.get().exitCode()).isNotZero();
        site.cluster.awaitReady("h1");

        assertThat(site.on("h2", "k3s backup verify --backup-target peers")).contains("is intact");
        site.run(TO_PEERS + "; kubectl exec till -- rm /data/large");
    }

    @Test
    @Order(8)
    void damageIsFoundAndTheNextBackupIsWhole() {
        String repository = BackupSite.volume(site.json(TO_USB), "stock-data")
                .path("repository")
                .asString();
        site.on(
                "h2",
                "for pack in " + USB + "/" + repository + "/data/*/*; do echo damage | dd of=$pack conv=notrunc; done");

        assertThat(site.failure("k3s backup restore --claim default/stock-data --replace --backup-target " + USB))
                .contains("restic restore failed");
        assertThat(site.run("kubectl exec stock -- cat /data/item")).isEqualTo("apples");
        assertThat(site.failure("k3s backup verify --backup-target " + USB))
                .contains("default/stock-data failed the check");

        site.run(TO_USB + "; k3s backup verify --backup-target " + USB);
    }

    @Test
    @Order(8)
    void aFalseIndexFileOfALaterBackupLeavesAnEarlierOneRestorable() {
        JsonNode saved = site.json(TO_USB);
        String repository = USB + "/"
                + BackupSite.volume(saved, "till-data").path("repository").asString();
        String id = "f".repeat(64);
        String files = "%1$s/index/%2$s %1$s/uploads/%3$016x%2$.48s".formatted(repository, id, 1000);
        site.on("h2", "mkdir -p %s/uploads; echo false | tee %s".formatted(repository, files));

        site.run("k3s backup restore %s --claim default/till-data --replace --backup-target %s"
                .formatted(saved.at("/backups/0/name").asString(), USB));

        site.on("h2", "rm " + files);
        site.awaitOutput("kubectl exec till -- cat /data/sale", "first");
    }

    @Test
    @Order(9)
    void pruningFreesSpace() {
        site.run("k3s backup confirm-loss default/till-data; k3s backup prune --retention 1 --backup-target " + USB);

        assertThat(site.run("k3s backup list --backup-target " + USB + " | grep -c ^on-demand"))
                .isEqualTo("1");
        assertThat(Integer.parseInt(site.on("h2", "du -sm " + USB + " | cut -f1")))
                .isLessThan(30);
    }

    @Test
    @Order(9)
    void theLastCopyOfAnEmptiedVolumeIsKeptUntilTheLossIsConfirmed() {
        String last = site.json(TO_USB).at("/backups/0/name").asString();
        String list = "k3s backup list --backup-target " + USB;
        site.run("kubectl exec stock -- rm /data/item; for run in 1 2; do %s; done".formatted(TO_USB));
        site.awaitOutput("k3s status", "default/stock-data has shrunk sharply");
        assertThat(site.run("k3s backup prune --other-writers --backup-target %s; %s".formatted(USB, list)))
                .contains(last);

        site.run("k3s backup confirm-loss default/stock-data; k3s backup prune --backup-target " + USB);

        assertThat(site.run(list)).doesNotContain(last);
        site.run("kubectl exec stock -- sh -c 'echo apples >/data/item'");
    }

    @Test
    @Order(10)
    void theVolumesOfALostNodeAreRestoredFromPeers() {
        lab.powerOff("h3");
        site.awaitOutput("kubectl get node h3", "NotReady");
        for (int beyondRetention = 0; beyondRetention < 2; beyondRetention++) {
            assertThat(site.failure(TO_PEERS)).contains("node h3 is not Ready");
        }

        site.run("k3s backup restore --node h3 --to-node h4 --backup-target peers");

        site.awaitOutput("kubectl exec stock -- cat /data/item", "apples");
        site.run(TO_PEERS);
    }

    @Test
    @Order(11)
    void theDirectoryOnAReturnedNodeIsReported() {
        site.cluster.powerOn("h3");
        site.awaitOutput("k3s status", "_default_stock-data on h3");
    }

    @Test
    @Order(12)
    void theLastServerRestoresTheSiteFromPeers() {
        List.of("h1", "h2", "h3", "h4").forEach(lab::powerOff);
        lab.powerOn("h1");
        assertThat(site.failure("k3s backup restore --backup-target peers")).contains("--cluster-reset");

        site.run("k3s backup restore --backup-target peers --cluster-reset");
        site.run("echo etcd-snapshot-restore-test-interval: 30s >>/etc/rancher/k3s/config.yaml");
        site.cluster.startAgain("h1");
        site.awaitOutput("k3s status", "h4; if that node will not return, delete it");
        site.await("h1", "kubectl delete node h4");
        site.awaitOutput("kubectl get pv -o jsonpath={..nodeAffinity} | grep h4 || echo moved", "moved");
        assertThat(site.run("cat " + site.directory("till-data") + "/sale")).isEqualTo("first");
    }

    @Test
    @Order(13)
    void theRestoreTestCoversVolumes() {
        site.run("k3s backup restore --cancel");
        // The volumes have moved to this node, so their first backup creates new repositories.
        site.run(TO_PEERS);
        site.run("rm -r " + BackupSite.DATA + "/server/backup/peers/volumes/*/data");

        site.awaitOutput("k3s status", "The restore test of the backup in peers failed: default/");
    }

    private static void hook(String phase, String script) {
        site.run("kubectl annotate --overwrite pod till '%s.hook.backup.velero.io/command=[\"sh\", \"-c\", \"%s\"]'"
                .formatted(phase, script));
    }

    private static void startAgent() {
        lab.spawn(
                "h4",
                "kvorum",
                Distribution.command(
                        "kvorum", "agent", "--server=https://" + lab.address("h2") + ":6443", "--token=agent"));
        site.awaitOutput("kubectl get node h4", " Ready");
    }
}
