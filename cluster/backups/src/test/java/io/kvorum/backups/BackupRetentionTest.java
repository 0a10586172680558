package io.kvorum.backups;

import static io.kvorum.backups.Samples.backup;
import static io.kvorum.backups.Samples.failed;
import static io.kvorum.backups.Samples.frozen;
import static io.kvorum.backups.Samples.inconsistent;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupRetention;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupRetentionTest {
    @Test
    void onDemandBackupsDoNotDisplaceScheduledOnes() {
        assertThat(expired(
                        1,
                        backup(4, BackupManifest.ON_DEMAND),
                        backup(3, BackupManifest.ON_DEMAND),
                        backup(2, 20),
                        backup(1, 10)))
                .containsExactly("b3", "b1");
    }

    @Test
    void zeroKeepsAll() {
        assertThat(expired(0, backup(2, 20), backup(1, 10))).isEmpty();
    }

    @Test
    void retriesOfOneScheduledBackupCountOnce() {
        assertThat(expired(2, backup(3, 20, failed("a")), backup(2, 20, failed("a")), backup(1, 10)))
                .containsExactly("b2");
    }

    @Test
    void volumesThatComeAndGoWithinADayDoNotDisplaceEarlierDays() {
        assertThat(expired(2, backup(3, 20, frozen("b")), backup(2, 20, frozen("a")), backup(1, 10)))
                .containsExactly("b2");
    }

    @Test
    void theWeeklyBackupIsAConsistentOne() {
        List<BackupManifest> backups =
                List.of(backup(3, 30, failed("b")), backup(2, 20, Samples.live("a")), backup(1, 10, frozen("a")));

        assertThat(new BackupRetention(1, 1, 0).expired(backups, List.of()))
                .map(BackupManifest::name)
                .containsExactly("b2");
    }

    @Test
    void theLastConsistentAndTheNewestCopyOfAVolumeAreKept() {
        assertThat(expired(
                        1,
                        backup(4, 40, failed("a")),
                        backup(3, 30, inconsistent("a")),
                        backup(2, 20, frozen("a")),
                        backup(1, 10, frozen("a"))))
                .containsExactly("b1");
    }

    @Test
    void theCopyOfADeletedVolumeExpires() {
        assertThat(expired(1, backup(2, 20), backup(1, 10, frozen("a")))).containsExactly("b1");
    }

    @Test
    void theDefaultKeepsAYearOfHistory() {
        List<BackupManifest> kept = new ArrayList<>();
        for (int sequence = 1; sequence <= 900; sequence++) {
            kept.addFirst(new BackupManifest(
                    1,
                    "b" + sequence,
                    "cluster",
                    sequence,
                    Samples.NOW.plus(Duration.ofHours(12L * sequence)),
                    sequence,
                    true,
                    List.of(),
                    null));
            kept.removeAll(BackupRetention.DEFAULT.expired(kept, List.of()));
        }
        assertThat(kept).hasSizeBetween(26, 31);
        assertThat(Duration.between(kept.getLast().time(), kept.getFirst().time())
                        .toDays())
                .isBetween(300L, 366L);
    }

    private static List<String> expired(int count, BackupManifest... backups) {
        return BackupRetention.only(count).expired(List.of(backups), List.of()).stream()
                .map(BackupManifest::name)
                .toList();
    }
}
