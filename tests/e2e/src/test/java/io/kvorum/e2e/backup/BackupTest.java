package io.kvorum.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.fixture.StepByStep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One server with a USB disk: a backup, restores of its claims, and a restore of the site on a new host after a token rotation. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(StepByStep.class)
class BackupTest {
    private static final String USB = "/var/lib/usb";
    private static final String MOUNT = "mkdir -p " + USB + "; mount -t tmpfs -o size=400m usb " + USB;
    private static final String LISTING =
            "/files; find . -printf '%p %y %m %U:%G %n %T@ %l\\n' | sort; stat -c '%a %u' ..; cat owned";

    @RegisterExtension
    private static final Lab lab = new Lab("bkp", "10.94.71", 2);

    private static final BackupSite site = new BackupSite(lab);
    private static String listing;
    private static JsonNode saved;

    @BeforeAll
    static void start() throws IOException {
        site.configure("h1", "token: first\nbackup-target: [" + USB + "]\nbackup-disable-schedule: true");
        site.cluster.start("h1", List.of());
        site.cluster.awaitReady("h1");
        site.startPod("till", "h1", "busybox:1", BackupSite.COUNTER, "data", "log", "cache");
        site.run("kubectl annotate pvc till-cache kvorum.io/backup=false; kubectl exec till -- touch /cache/page");
        site.run("cd " + site.directory("till-data") + """
                ; chown 77 .; chmod 751 .; mkdir files; cd files
                echo receipt >owned; chown 1234:5678 owned; chmod 2750 owned; ln owned hard; mkfifo pipe; truncate -s 50M sparse
                mkdir /var/lib/outside; echo private >/var/lib/outside/secret; ln -s /var/lib/outside link
                """);
        Files.setAttribute(owned(), "user:origin", ByteBuffer.wrap(new byte[] {42}));
        listing = site.run("cd " + site.directory("till-data") + LISTING);
    }

    @Test
    @Order(1)
    void anUnmountedTargetIsReported() {
        assertThat(site.failure("k3s backup save")).contains(USB + " is not mounted");
        site.awaitOutput("k3s status", "The last backup to " + USB + " failed");
        // The default target has saved the volumes nevertheless, but beside them.
        site.awaitOutput("k3s status", "2 without a copy on another device");
    }

    @Test
    @Order(2)
    void aBackupFreezesThePodAndRunsItsPostHookOnceForAllTargets() {
        site.run(
                MOUNT
                        + "; kubectl annotate pod till 'post.hook.backup.velero.io/command=[\"sh\", \"-c\", \"echo run >>/data/later\"]'");

        saved = site.json("k3s backup save");

        assertThat(saved.findValuesAsString("consistency")).containsExactly("frozen", "frozen");
        assertThat(site.run("kubectl exec till -- cat /data/later")).isEqualTo("run");
        assertThat(site.json("k3s backup list --backup-target peers "
                                + saved.at("/backups/0/name").asString())
                        .findValuesAsString("freezeMillis"))
                .isEqualTo(saved.findValuesAsString("freezeMillis"));
        site.awaitOutput("k3s status", "2 of 2 volumes");
        assertThat(site.run("kubectl get --raw /metrics"))
                .containsPattern("kvorum_backup_volume_last_success_timestamp_seconds.*till-data.* [1-9]");
        assertThat(site.run("k3s backup verify")).contains("is intact");
        assertThat(site.attempt("h1", "k3s doctor").out())
                .contains("a file was written, read, listed and deleted in each target");
        assertThat(site.run("k3s backup list --backup-target peers"))
                .contains(saved.at("/backups/0/name").asString());
        assertThat(site.run("k3s status || true")).doesNotContain("another device");
    }

    @Test
    @Order(3)
    void plainResticReadsIt() {
        JsonNode manifest = JsonMapper.shared()
                .readTree(site.run("RESTIC_PASSWORD=first k3s restic --no-cache -r " + USB
                        + "/cluster dump latest /site/manifest.json"));
        JsonNode volume = manifest.at("/volumes/1");

        assertThat(site.run(
                        "RESTIC_PASSWORD=%s k3s restic --no-cache -r %s/%s restore latest:/volume --target /run/volume; find /run/volume"
                                .formatted(
                                        volume.path("password").asString(),
                                        USB,
                                        volume.path("repository").asString())))
                .contains("/volume/files/owned", "/volume/files/link")
                .doesNotContain("secret");
        assertThat(saved.toString()).doesNotContain(volume.path("password").asString());
        assertThat(site.run("grep -rlE 'receipt|till-data' " + USB + " || true"))
                .isEmpty();
    }

    @Test
    @Order(4)
    void existingDataIsReplacedOnlyOnRequest() throws IOException {
        String restore = "k3s backup restore --claim default/till-data --claim default/till-log";
        assertThat(site.failure(restore)).contains("--replace");
        assertThat(site.run(restore + " --replace --dry-run")).contains("default/till-data", "Nothing was changed");
        assertThat(site.run("kubectl exec till -- ls /data")).contains("later");

        assertThat(site.run(restore + " --replace 2>&1"))
                .containsSubsequence("plan: restore default/till-data", "replaced");
        assertRestored();
        assertThat(site.run("ls " + BackupSite.DATA + "/storage/.replaced/default_till-data_*"))
                .contains("later");
    }

    @Test
    @Order(5)
    void aClaimIsRestoredUnderANewName() {
        site.run("k3s backup restore --claim default/till-data --to-claim default/copy");

        site.awaitOutput("kubectl get pvc copy", "Bound");
        assertThat(site.run("cd " + site.directory("copy") + LISTING)).isEqualTo(listing);
    }

    @Test
    @Order(6)
    void aDeletedClaimComesBackWithItsLatestWritesUntilItIsErased() {
        site.run("k3s backup save --backup-target peers; cd " + site.directory("copy")
                + "; echo unsaved >latest; kubectl delete pvc copy");

        site.run("k3s backup restore --claim default/copy");
        assertThat(site.run("cat " + site.directory("copy") + "/latest")).isEqualTo("unsaved");

        site.awaitOutput("kubectl get pvc copy", "Bound");
        site.run("kubectl delete pvc copy");
        site.awaitOutput("k3s backup list --deleted", "default/copy");
        assertThat(site.run("k3s backup erase --claim default/copy --backups")).contains("erased from 1 backups");
        assertThat(site.failure("k3s backup restore --claim default/copy")).contains("no reachable backup");
        assertThat(site.run("grep -rl unsaved " + BackupSite.DATA + "/storage || true"))
                .isEmpty();

        String replaced = BackupSite.volume(site.json("k3s backup list --deleted"), "till-data")
                .path("name")
                .asString();
        assertThat(site.run("k3s backup restore %s --claim default/till-data --replace --dry-run".formatted(replaced)))
                .contains(replaced);
    }

    @Test
    @Order(7)
    void theSiteIsRestoredOnANewHostWithARotatedToken() throws IOException {
        site.run("k3s token rotate");
        assertThat(site.attempt("h1", "k3s status").out()).contains("The token was rotated", "(incomplete)");
        site.run("k3s token rotate --new-token second");
        site.await("h1", "k3s backup list --token second --backup-target " + USB);
        assertThat(site.attempt("h1", "k3s status").out()).doesNotContain("incomplete");
        assertThat(site.failure("k3s backup confirm-token --token first")).contains("not the token");
        site.run("k3s backup confirm-token --token second");
        site.on("h2", MOUNT);
        new Shell()
                .run(
                        BackupSite.LIMIT,
                        List.of(
                                "cp",
                                "-aT",
                                lab.path("h1", USB).toString(),
                                lab.path("h2", USB).toString()))
                .expectSuccess();
        site.server = "h2";
        String restore = "k3s backup restore --backup-target " + USB + " --map h1=h2 --token ";
        assertThat(site.failure(restore + "first")).contains("the token does not open");
        assertThat(site.failure(restore + "second")).contains("the site is still running", "--drill");
        lab.powerOff("h1");
        site.run(restore + "second");
        site.cluster.start("h2", List.of());
        site.cluster.awaitReady("h2");

        site.awaitOutput("kubectl get pod till -o jsonpath={.spec.nodeName}", "h2");
        assertRestored();
        assertThat(site.run("kubectl exec till -- ls /cache")).isEmpty();
        assertThat(site.cluster.token("h2")).endsWith(":second");
    }

    private static void assertRestored() throws IOException {
        site.awaitOutput("kubectl exec till -- sh -c 'test ! -e /data/later && cat /data/files/owned'", "receipt");
        assertThat(site.run("cd " + site.directory("till-data") + LISTING)).isEqualTo(listing);
        assertThat(Files.getAttribute(owned(), "user:origin")).isEqualTo(new byte[] {42});
        assertThat(site.run("stat -c '%s %b' " + site.directory("till-data") + "/files/sparse"))
                .isEqualTo("52428800 0");
        assertThat(site.run("kubectl exec till -- sh -c 'echo $(($(wc -l </data/count) - $(wc -l </log/count)))'"))
                .isIn("0", "1");
        site.awaitOutput("ls -A " + BackupSite.DATA + "/storage | grep restore || echo clean", "clean");
    }

    private static Path owned() {
        return lab.path(site.server, site.run("echo " + site.directory("till-data") + "/files/owned"));
    }
}
