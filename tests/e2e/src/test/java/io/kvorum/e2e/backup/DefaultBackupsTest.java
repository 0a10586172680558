package io.kvorum.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.StepByStep;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A server without any backup flag, which later gets a second server with a small disk. */
@Tag("backup")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(StepByStep.class)
class DefaultBackupsTest {
    private static final String BACKUPS = BackupSite.DATA + "/server/backup";
    private static final int DISK_MIBIBYTES = 1000;

    @RegisterExtension
    private static final Lab lab = new Lab("bkd", "10.94.179", 2).withLoopDisks();

    private static final BackupSite site = new BackupSite(lab);

    @Test
    @Order(1)
    void nothingIsWrittenWithoutVolumes() {
        site.cluster.form(List.of("h1"));

        site.awaitOutput("k3s status", "peers (no volumes to save)");
        site.run("test ! -e " + BACKUPS);
    }

    @Test
    @Order(2)
    void aNewVolumeIsSavedToTheOwnDiskAndNamed() {
        site.startPod(
                "till", "h1", "busybox:1", "[ -e /data/sale ] || echo first >/data/sale; sleep 99999", "data", "media");

        site.awaitOutput("k3s status", "their backups are on their own disk: default/till-data");

        JsonNode status = site.json("k3s status");
        assertThat(status.path("problemDetails")).isEmpty();
        assertThat(status.findValuesAsString("noSecondCopy")).containsOnly("same-device");
        site.run("k3s backup verify; kubectl exec till -- sh -c 'echo second >/data/sale'");
        site.run("k3s backup restore --claim default/till-data --replace");
        site.awaitOutput("kubectl exec till -- cat /data/sale", "first");
    }

    @Test
    @Order(3)
    void theCopyMovesToANewServer() {
        site.mountDisk("h2", BACKUPS, DISK_MIBIBYTES);
        site.cluster.join("h2", "h1");
        site.cluster.awaitReady("h2");

        site.await("h1", "k3s status | grep '2 of 2 volumes' | grep -v 'another device'");

        assertThat(site.on("h2", "ls " + BACKUPS + "/peers/volumes")).hasLineCount(2);
    }

    @Test
    @Order(4)
    void theOldestBackupsGiveWayWithinTheShare() {
        for (int i = 0; i < 4; i++) {
            site.run("head -c 70M /dev/urandom >$(echo %s)/film; k3s backup save --name film%d"
                    .formatted(site.directory("till-media"), i));

            assertThat(usedMibibytes()).isLessThan(DISK_MIBIBYTES / 4);
        }
        assertThat(site.run("k3s backup list")).contains("film2", "film3").doesNotContain("film0");
    }

    @Test
    @Order(5)
    void theyAlsoGiveWayToOtherFiles() {
        site.on(
                "h2",
                "fallocate -l $(($(df -m --output=avail %1$s | tail -n 1) - 250))M %1$s/other".formatted(BACKUPS));

        site.await("h1", "k3s backup list >/run/list; ! grep film1 /run/list");

        assertThat(site.run("k3s backup list")).contains("film2", "film3");
        site.on("h2", "rm " + BACKUPS + "/other");
    }

    @Test
    @Order(6)
    void aVolumeThatDoesNotFitIsNamedAndStopsNoOther() {
        site.run("head -c 300M /dev/urandom >$(echo %s)/film; kubectl exec till -- sh -c 'echo third >/data/sale'"
                .formatted(site.directory("till-media")));

        assertThat(site.failure("k3s backup save")).contains("default/till-media needs at least");

        site.awaitOutput("k3s status", "no space for the backups of these volumes: default/till-media");
        assertThat(JsonMapper.shared()
                        .readTree(site.attempt("h1", "k3s status -o json").out())
                        .path("problemDetails")
                        .findValuesAsString("kind"))
                .contains("VolumeBackupMissing")
                .doesNotContain("BackupFailed");
        assertThat(site.run("k3s backup list")).contains("film2", "film3");
        assertThat(usedMibibytes()).isLessThan(160);
        site.run("k3s backup restore --claim default/till-data --to-claim default/copy");
        assertThat(site.run("cat " + site.directory("copy") + "/sale")).isEqualTo("third");
    }

    @Test
    @Order(7)
    void theSurvivingHostRestoresTheSite() {
        site.run("rm " + site.directory("till-media") + "/film; k3s backup save");
        site.cluster.stop("h2");
        lab.powerOff("h1");
        site.server = "h2";

        site.run("k3s backup restore --cluster-reset --map h1=h2");
        site.cluster.start("h2", List.of());

        site.awaitOutput("cat " + site.directory("till-data") + "/sale", "third");
    }

    @Test
    @Order(8)
    void aNewClusterOnTheHostSetsTheBackupsOfThePreviousOneAside() {
        lab.powerOff("h2");
        lab.powerOn("h2");
        site.mountDisk("h2", BACKUPS, DISK_MIBIBYTES);
        site.run(
                "cd %s; rm -rf agent storage; find server -mindepth 1 -maxdepth 1 ! -name backup -exec rm -rf {} +; rm -rf /etc/rancher"
                        .formatted(BackupSite.DATA));
        site.cluster.start("h2", List.of());
        site.cluster.awaitReady("h2");
        site.startPod("shop", "h2", "busybox:1", "echo new >/data/sale; sleep 99999", "data");

        site.await("h2", "k3s backup save");

        site.run("test -e %s/.replaced/backups_*/cluster/config".formatted(BACKUPS));
    }

    private static int usedMibibytes() {
        return Integer.parseInt(site.on("h2", "du -sm " + BACKUPS + "/peers | cut -f1"));
    }
}
