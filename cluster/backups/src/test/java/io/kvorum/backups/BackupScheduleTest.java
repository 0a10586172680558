package io.kvorum.backups;

import static io.kvorum.backups.Samples.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.lost.SiteIdentity;
import io.kvorum.backups.node.SiteInventory.SiteNode;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.state.TargetState;
import io.kvorum.snapshot.schedule.CronTimes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackupScheduleTest {
    private static final long SLOT = NOW.getEpochSecond();
    private static final Duration WEEK = Duration.ofDays(7);
    private static final TargetState SAVED =
            TargetState.INITIAL.saved(NOW, Map.of()).withSlot(SLOT);

    @Test
    void aBackupIsDueOncePerScheduledTime() {
        assertThat(BackupSchedule.isBackupDue(TargetState.INITIAL, SLOT, NOW)).isTrue();
        assertThat(BackupSchedule.isBackupDue(SAVED, SLOT, NOW.plusSeconds(3599)))
                .isFalse();
        assertThat(BackupSchedule.isBackupDue(SAVED, SLOT + 3600, NOW.plusSeconds(3600)))
                .isTrue();
    }

    @Test
    void aFailedBackupIsRetriedAfterADelayAlsoIfTheClockWasSetBack() {
        TargetState state = SAVED.attempted(NOW, List.of("full"));

        assertThat(BackupSchedule.isBackupDue(state, SLOT, NOW.plusSeconds(60))).isFalse();
        assertThat(BackupSchedule.isBackupDue(state, SLOT, NOW.plusSeconds(300)))
                .isTrue();
        assertThat(BackupSchedule.isBackupDue(state, 0, NOW.minus(WEEK))).isTrue();
    }

    @Test
    void aBackupThatMissedANodeIsRepeatedWhenThatNodeReturns() {
        TargetState state = SAVED;
        for (int attempt = 0; attempt < 7; attempt++) {
            state = state.attempted(NOW, List.of("shop/a: " + VolumeTransfers.notReady("till"), "another"));
        }
        Instant later = NOW.plusSeconds(300);
        List<SiteNode> back = List.of(new SiteNode("till", "till", true, true, Map.of()));
        List<SiteNode> away = List.of(
                new SiteNode("till", "till", false, true, Map.of()), new SiteNode("h1", "h1", true, true, Map.of()));

        assertThat(BackupSchedule.isBackupDue(state, SLOT, later)).isFalse();
        assertThat(BackupSchedule.hasNodeReturned(state, back, later)).isTrue();
        assertThat(BackupSchedule.hasNodeReturned(state, back, NOW.plusSeconds(60)))
                .isFalse();
        assertThat(BackupSchedule.hasNodeReturned(state, away, later)).isFalse();
        assertThat(BackupSchedule.hasNodeReturned(state.attempted(NOW, List.of("full")), back, later))
                .isFalse();
    }

    @Test
    void theDefaultScheduleFiresOnceEachNightWhenTheClocksChange() {
        var settings = new BackupSettings(
                List.of(),
                true,
                BackupSettings.SPREAD,
                BackupRetention.DEFAULT,
                0,
                Duration.ZERO,
                Path.of("/"),
                false,
                false,
                SiteIdentity.UNNAMED);
        for (int minute = 0; minute < 180; minute += 30) {
            // The hash code of one character is its value.
            CronTimes times = settings.schedule(Character.toString(minute), ZoneId.of("Europe/Vienna"))
                    .orElseThrow();
            Instant time = times.next(NOW).orElseThrow();
            for (int day = 0; day < 365; day++) {
                Instant next = times.next(time).orElseThrow();
                assertThat(Duration.between(time, next)).isBetween(Duration.ofHours(23), Duration.ofHours(25));
                assertThat(times.last(next.minusSeconds(1))).contains(time);
                time = next;
            }
        }
    }

    @Test
    void theRestoreTestNeedsABackupAndRepeatsAtItsInterval() {
        TargetState tested = SAVED.tested(NOW, List.of());

        assertThat(BackupSchedule.isTestDue(TargetState.INITIAL, WEEK, NOW)).isFalse();
        assertThat(BackupSchedule.isTestDue(SAVED, Duration.ZERO, NOW)).isFalse();
        assertThat(BackupSchedule.isTestDue(tested, WEEK, NOW.plus(WEEK).minusSeconds(1)))
                .isFalse();
        assertThat(BackupSchedule.isTestDue(tested, WEEK, NOW.plus(WEEK))).isTrue();
    }

    @Test
    void damageCausesABackupAndThenATest() {
        TargetState damaged = SAVED.tested(NOW, List.of("damaged")).withDamage(List.of("volumes/a"));
        Instant later = NOW.plusSeconds(60);

        assertThat(BackupSchedule.isBackupDue(damaged, SLOT, later)).isTrue();
        assertThat(BackupSchedule.isTestDue(damaged, WEEK, later)).isFalse();
        assertThat(BackupSchedule.isTestDue(damaged.saved(later, Map.of()), WEEK, later))
                .isTrue();
    }
}
