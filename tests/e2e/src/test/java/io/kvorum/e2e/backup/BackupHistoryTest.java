package io.kvorum.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.StepByStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** A site's history against a low retention, a full disk, a second cluster in its target, and a restore from another path. */
@Tag("backup")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(StepByStep.class)
class BackupHistoryTest {
    private static final String NAS = "/var/lib/nas";
    private static final String USB = "/var/lib/usb";
    private static final String TO_NAS = "k3s backup save --backup-target " + NAS;
    private static final String TO_USB = "k3s backup save --backup-target " + USB;
    private static final String CONFIG =
            "site-name: shop\nbackup-disable-schedule: true\nupgrade-health-period: 1s\ndisable: [traefik, metrics-server]\n";

    /** All hosts see /dev/shm, and it is not the file system of their data. */
    static final class InSharedMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
                throws IOException {
            return Files.createTempDirectory(Path.of("/dev/shm"), "nas");
        }
    }

    @TempDir(factory = InSharedMemory.class)
    private static Path share;

    @RegisterExtension
    private static final Lab lab = new Lab("bkhist", "10.94.77", 2);

    private static final BackupSite site = new BackupSite(lab);
    private static String token;
    private static String lastOnNas;

    @BeforeAll
    static void start() {
        site.run("mount --mkdir --bind %s %s; mount --mkdir -t tmpfs -o size=200m usb %s".formatted(share, NAS, USB));
        site.configure("h1", CONFIG);
        site.cluster.start("h1", List.of());
        site.cluster.awaitReady("h1");
        set("backup-retention=1 backup-target=%s backup-target=%s".formatted(NAS, USB));
        site.startPod("till", "h1", "busybox:1", "sleep 99999", "data");
        site.run("kubectl exec till -- sh -c 'echo receipt >/data/sale'");
        token = site.cluster.token("h1").replaceFirst(".*:", "");
    }

    @Test
    @Order(1)
    void backupsAreIncompleteUntilAGeneratedTokenIsConfirmed() {
        assertThat(site.run(TO_NAS + " 2>&1")).contains("are incomplete", "k3s backup confirm-token");
        site.awaitOutput("k3s status", "No copy of the token");
        assertThat(site.run("kubectl get --raw /metrics")).containsPattern("kvorum_backup_token_missing.*nas.* 1");

        site.run("k3s backup confirm-token --token " + token);

        site.awaitOutput("k3s status | grep -q incomplete || echo complete", "complete");
    }

    @Test
    @Order(2)
    void aFullDiskGivesUpOnlyTheBackupsThatMakeRoom() {
        site.run(TO_USB); // The file that stays must not share a pack with the data that expires.
        List<String> saved = new ArrayList<>();
        for (int backup = 0; backup < 3; backup++) {
            replaceData(20);
            saved.add(site.json(TO_USB).at("/backups/0/name").asString());
        }
        // About 9 MiB remain, and each of the two hidden backups has 20.
        site.run("fallocate -l 52M " + USB + "/ballast");
        replaceData(60);
        for (int retry = 0; retry < 2; retry++) {
            assertThat(site.failure(TO_USB)).contains("too full");
        }
        assertThat(hidden(USB)).contains(saved.get(0), saved.get(1));

        replaceData(20);
        assertThat(site.failure(TO_USB)).contains("too full");
        site.run(TO_USB);

        assertThat(hidden(USB)).doesNotContain(saved.get(0)).contains(saved.get(1));
        site.run("kubectl exec till -- rm /data/large");
    }

    @Test
    @Order(3)
    void aHiddenBackupCanBeRestoredAndReturnsWithAHigherRetention() {
        String first = site.json(TO_NAS).at("/backups/0/name").asString();
        lastOnNas = site.json(TO_NAS).at("/backups/0/name").asString();
        String list = "k3s backup list --backup-target " + NAS;
        assertThat(site.run(list)).doesNotContain(first);
        assertThat(site.run(list + " --hidden --token " + token)).contains(first);
        assertThat(site.run("k3s backup restore %s --claim default/till-data --replace --dry-run".formatted(first)))
                .contains(first);

        set("backup-retention=30");

        site.awaitOutput(list, first);
    }

    @Test
    @Order(4)
    void aSecondClusterIsReportedOnBothAndItsRotationLocksNobodyOut() {
        site.on("h2", "mount --mkdir --bind %s %s".formatted(share, NAS));
        site.configure("h2", CONFIG + "disable-agent: true\ntoken: %s\nbackup-target: %s".formatted(token, NAS));
        site.cluster.start("h2", List.of());

        assertThat(site.await("h2", TO_NAS + " 2>&1"))
                .contains("Another cluster uses")
                .doesNotContain("incomplete");
        site.awaitOutput("k3s status", "Another cluster uses " + NAS);
        assertThat(site.run("ls " + NAS + "/sites").lines()).hasSize(2);

        site.on("h2", "k3s token rotate --new-token other; " + TO_NAS);
        assertThat(site.on("h2", "k3s backup prune " + lastOnNas)).contains("hidden for 14 days");

        assertThat(site.run("k3s backup verify --backup-target " + NAS)).contains(lastOnNas, "is intact");
        assertThat(site.on("h2", "k3s backup verify --backup-target " + NAS)).contains("is intact");
    }

    @Test
    @Order(5)
    void aRestoredSiteKeepsItsTargetsAndGainsTheSource() {
        site.destroy(List.of("h1", "h2"));
        site.server = "h2";
        site.run(
                "mount --mkdir --bind %s /var/lib/copy; k3s backup restore %s --backup-target /var/lib/copy --map h1=h2 --token %s"
                        .formatted(share, lastOnNas, token));
        site.cluster.start("h2", List.of());
        site.cluster.awaitReady("h2");

        site.awaitOutput("kubectl exec till -- cat /data/sale", "receipt");
        assertThat(site.run("k3s site get backup-target")).contains("site", "/var/lib/copy", NAS, USB);
        assertThat(site.run("cat " + BackupSite.DATA + "/server/site-settings")).doesNotContain("restored");
        assertThat(site.attempt("h2", "k3s status").out()).doesNotContain("incomplete");
    }

    @Test
    @Order(6)
    void aClaimIsRestoredAlthoughTheNodeOfItsBackupIsGone() {
        site.run("kubectl delete node h1; k3s backup restore %s --claim default/till-data --to-claim default/copy"
                .formatted(lastOnNas));

        assertThat(site.run("cat " + site.directory("copy") + "/sale")).isEqualTo("receipt");
    }

    private static void set(String settings) {
        site.await("h1", "k3s site set " + settings);
        site.cluster.awaitReady("h1");
    }

    private static void replaceData(int mebibytes) {
        site.run("kubectl exec till -- dd if=/dev/urandom of=/data/large bs=1M count=" + mebibytes);
    }

    private static String hidden(String target) {
        return site.run("k3s backup list --hidden --backup-target " + target);
    }
}
