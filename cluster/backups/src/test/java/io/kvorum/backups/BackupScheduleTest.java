package io.kvorum.backups;

import static io.kvorum.backups.Samples.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.state.TargetState;
import java.time.Duration;
import java.time.Instant;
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
