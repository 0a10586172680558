package io.kvorum.backups.lost;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.repository.BackupKeys;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupWriter;
import io.kvorum.backups.storage.BackupTarget;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LostSiteTest {
    private static final BackupTarget DISK = new BackupTarget("/mnt/usb");
    private static final BackupTarget BUCKET = new BackupTarget("s3");
    private static final BackupManifest OLD = backup("old", 1, "shop-17");
    private static final RestoreRules.Sighting ON_DISK = new RestoreRules.Found(DISK, OLD, true);

    private final RestoreRules blank = new RestoreRules(false);

    private static BackupManifest backup(String cluster, long sequence, String site, String... givenUp) {
        var context = new BackupManifest.Context(
                BackupWriter.FIRST,
                List.of(),
                List.of(),
                List.of(),
                "",
                site,
                Stream.of(givenUp).map(BackupKeys::clusterTag).toList());
        return new BackupManifest(
                1, "b" + sequence, cluster, sequence, Instant.ofEpochSecond(sequence), 0, true, List.of(), context);
    }

    @Test
    void aClusterOfAnotherSiteOrOneThatIsGivenUpIsNoPredecessor() {
        assertThat(SiteIdentity.UNNAMED.predecessors(List.of(backup("new", 2, ""), OLD), "new"))
                .containsExactly(OLD);
        assertThat(new SiteIdentity("shop-18", List.of()).predecessors(List.of(OLD), "new"))
                .isEmpty();
        assertThat(new SiteIdentity("", List.of(SiteIdentity.tagOf(OLD))).predecessors(List.of(OLD), "new"))
                .isEmpty();
        assertThat(SiteIdentity.UNNAMED.predecessors(List.of(backup("new", 2, ""), OLD), "old"))
                .isEmpty();
    }

    @Test
    void aFreshStartOutlastsItsSetting() {
        List<String> givenUp = new SiteIdentity("", List.of(SiteIdentity.ALL)).givenUp(List.of(OLD), "new");
        BackupManifest fresh = backup("new", 2, "shop-17", "old");

        assertThat(givenUp)
                .isEqualTo(fresh.givenUp())
                .isEqualTo(SiteIdentity.UNNAMED.givenUp(List.of(fresh, OLD), "new"));
        assertThat(SiteIdentity.UNNAMED.candidates(List.of(fresh, OLD))).containsExactly(fresh);
        assertThat(SiteIdentity.UNNAMED.candidates(List.of(backup("new", 2, "shop-17"), OLD)))
                .hasSize(2);
    }

    @Test
    void aBlankHostWaitsForItsTargetsButNotForever() {
        List<RestoreRules.Sighting> offline = List.of(new RestoreRules.Unavailable(BUCKET, "no route"));

        assertThat(blank.decide(offline, Duration.ofMinutes(4))).isInstanceOf(RestoreRules.Wait.class);
        assertThat(blank.decide(offline, Duration.ofMinutes(5))).isInstanceOf(RestoreRules.Create.class);
        assertThat(blank.decide(List.of(offline.getFirst(), ON_DISK), Duration.ofSeconds(20)))
                .isEqualTo(new RestoreRules.Restore(DISK, OLD));
    }

    @Test
    void nothingIsRestoredWhileTheSiteMayRun() {
        assertThat(blank.decide(List.of(ON_DISK), Duration.ZERO)).isInstanceOf(RestoreRules.Wait.class);
        assertThat(blank.decide(List.of(ON_DISK, new RestoreRules.Doubtful("it runs")), Duration.ofDays(1)))
                .isEqualTo(new RestoreRules.Wait("it runs"));
    }

    @Test
    void aSpareRestoresOnlyFromItsOwnDisk() {
        var spare = new RestoreRules(true);

        assertThat(spare.decide(List.of(new RestoreRules.Found(BUCKET, OLD, false)), Duration.ofDays(1)))
                .isInstanceOf(RestoreRules.Create.class);
        assertThat(spare.decide(List.of(ON_DISK), Duration.ofMinutes(4))).isInstanceOf(RestoreRules.Create.class);
        assertThat(spare.decide(List.of(ON_DISK), Duration.ofMinutes(5))).isInstanceOf(RestoreRules.Restore.class);
    }
}
