package io.kvorum.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs a seeded history of operator actions on a site with two backup disks and a spare host, and checks every restore against a model. */
@Tag("backup")
class BackupSequenceTest {
    private static final long SEED = Long.getLong("test.seed", new Random().nextInt(Integer.MAX_VALUE));
    /** Replaces the random sequence, for example {@code WRITE,BACK_UP,DRILL}. */
    private static final String ACTIONS = System.getProperty("site.actions", "");

    private static final String USB = "/var/lib/usb";
    private static final String READ = "kubectl exec till -- sh -c 'echo \"[$(cat /data/sales 2>/dev/null)]\"'";

    enum Action {
        WRITE,
        BACK_UP,
        EMPTY,
        RECREATE_CLAIM,
        RESTORE_CLAIM,
        ROTATE_TOKEN,
        SWAP_DISK,
        DRILL,
        LOSE_SITE
    }

    /** A disk's newest backup, and the last data before an unconfirmed loss. */
    private record Saved(String name, String content, String node, Optional<Saved> lost) {}

    @RegisterExtension
    private final Lab lab = new Lab("bkseq", "10.94.75", 2);

    private final BackupSite site = new BackupSite(lab);
    private final Map<Integer, Saved> disks = new HashMap<>();

    @TempDir
    Path images;

    private int disk;
    private int step;
    private String spare = "h2";
    private String content = "";
    private String token = "token-0";

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void everyRestoreGivesTheExpectedContentOrIsRefused() {
        var random = new Random(SEED);
        List<Action> weighted = Stream.concat(
                        Stream.of(Action.values()),
                        Stream.of(Action.WRITE, Action.WRITE, Action.BACK_UP, Action.BACK_UP, Action.RESTORE_CLAIM))
                .toList();
        List<Action> actions = ACTIONS.isEmpty()
                ? random.ints(Integer.getInteger("site.steps", 50), 0, weighted.size())
                        .mapToObj(weighted::get)
                        .toList()
                : Stream.of(ACTIONS.split(",")).map(Action::valueOf).toList();
        System.out.printf("./dev test backup --only sequence --seed %d: %s%n", SEED, actions);
        connectDisk("h1");
        site.configure(
                "h1",
                "token: %s\nbackup-target: [%s]\nbackup-disable-schedule: true\nbackup-retention: 2"
                        .formatted(token, USB));
        start("h1");
        startPod();
        write();
        backUp();
        for (Action action : actions) {
            step++;
            perform(action);
            site.awaitOutput(READ, "[" + content + "]");
            System.out.printf("%s step %d, %s: [%s]%n", Instant.now(), step, action, content);
        }
    }

    private void perform(Action action) {
        switch (action) {
            case WRITE -> write();
            case BACK_UP -> backUp();
            case EMPTY -> {
                site.run("kubectl exec till -- sh -c 'rm -f /data/*'");
                content = "";
            }
            case RECREATE_CLAIM -> {
                site.run("kubectl delete pod till; kubectl delete pvc till-data");
                startPod();
                content = "";
            }
            case RESTORE_CLAIM -> restoreClaim();
            case ROTATE_TOKEN -> {
                site.run("k3s token rotate --new-token token-" + step);
                token = "token-" + step;
                site.await(site.server, "k3s backup verify");
            }
            case SWAP_DISK -> {
                disk = 1 - disk;
                connectDisk(site.server);
                backUp();
            }
            case DRILL -> drill();
            case LOSE_SITE -> loseSite();
        }
    }

    private void write() {
        content = "sale-" + step;
        site.run("kubectl exec till -- sh -c 'echo %s >/data/sales; head -c 200000 /dev/urandom >/data/receipts'"
                .formatted(content));
    }

    private void backUp() {
        String name = site.json("k3s backup save --name step-" + step)
                .at("/backups/0/name")
                .asString();
        Optional<Saved> lost = Optional.ofNullable(disks.get(disk))
                .filter(_ -> content.isEmpty())
                .flatMap(last -> last.content().isEmpty() ? last.lost() : Optional.of(last));
        disks.put(disk, new Saved(name, content, site.server, lost));
    }

    /** After a refusal, the operator names the backup. */
    private void restoreClaim() {
        Saved saved = disks.get(disk);
        String restore = "k3s backup restore --claim default/till-data --replace ";
        Shell.Outcome outcome = site.attempt(site.server, restore);
        assertThat(outcome.exitCode() != 0 || saved.lost().isEmpty())
                .as("the refusal to restore an empty volume without a name")
                .isTrue();
        Saved wanted = saved.lost().orElse(saved);
        if (outcome.exitCode() != 0) {
            assertThat(outcome.err()).contains("name the backup", wanted.name());
            site.awaitOutput(READ, "[" + content + "]");
            site.run(restore + wanted.name());
        }
        content = wanted.content();
    }

    /** Release 1.0 has no --drill, and its guide restores on the spare host all the same. */
    private void drill() {
        String live = site.server;
        boolean hasFlag = site.run("k3s backup restore --help").contains("--drill");
        restoreOnSpare(hasFlag ? "--drill" : "");
        site.run("kubectl exec till -- sh -c 'echo drill >/data/sales'");
        if (hasFlag) {
            assertThat(site.failure("k3s backup save")).contains("only reads the target");
            assertThat(site.attempt(
                                    spare,
                                    "kubectl get nodes -o jsonpath={..addresses}; ip route; bridge fdb; kubectl get --raw /api/v1/nodes/%s/proxy/healthz"
                                            .formatted(live))
                            .out())
                    .doesNotContain(lab.address(live))
                    .doesNotEndWith("ok");
        }
        lab.powerOff(spare);
        lab.powerOn(spare);
        site.server = live;
    }

    private void loseSite() {
        String lost = site.server;
        site.cluster.reinstall(lost);
        restoreOnSpare("");
        site.run("kubectl delete node --ignore-not-found " + lost);
        spare = lost;
        content = disks.get(disk).content();
    }

    private void restoreOnSpare(String flags) {
        Saved saved = disks.get(disk);
        site.server = spare;
        connectDisk(spare);
        site.run("k3s backup restore --backup-target %s --token %s --map %s=%s --cluster-reset %s"
                .formatted(USB, token, saved.node(), spare, flags));
        start(spare);
        site.awaitOutput(
                "k3s status | grep -q 'wait for their restore' || kubectl get pod till -o jsonpath={.spec.nodeName}",
                spare);
        site.awaitOutput(READ, "[" + saved.content() + "]");
    }

    private void connectDisk(String host) {
        site.on(
                host,
                "[ -e %1$s ] || mkfs.ext4 -q -m0 %1$s 400M; mkdir -p %2$s; ! mountpoint -q %2$s || umount %2$s; mount -o loop %1$s %2$s"
                        .formatted(images.resolve(disk + ".img"), USB));
    }

    private void start(String host) {
        site.cluster.start(host, List.of());
        site.cluster.awaitReady(host);
    }

    private void startPod() {
        site.startPod("till", site.server, "busybox:1", "sleep 99999", "data");
    }
}
