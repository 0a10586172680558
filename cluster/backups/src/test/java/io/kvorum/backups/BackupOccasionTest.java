package io.kvorum.backups;

import static io.kvorum.backups.Samples.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.snapshot.schedule.CronTimes;
import io.kvorum.snapshot.schedule.SaveSchedule;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupOccasionTest {
    private static final CronTimes TIMES = CronTimes.parse("0 2 * * *", ZoneOffset.UTC);
    private static final Instant NIGHT = NOW.plus(Duration.ofHours(14));
    private static final Optional<Duration> NEVER = Optional.of(Duration.ZERO);
    private static final Optional<Duration> ANY_TIME = Optional.empty();

    @Test
    void theNightlyBackupFreezesOnlyUntilTheNightEnds() {
        BackupOccasion occasion = scheduled(NIGHT, true);

        assertThat(occasion.freezeWindow(List.of(), Optional.empty(), NIGHT)).contains(Duration.ofHours(2));
        assertThat(occasion.freezeWindow(List.of(), Optional.empty(), NIGHT.plus(Duration.ofHours(6))))
                .isEqualTo(NEVER);
    }

    @Test
    void aCommandAndAnExplicitScheduleFreezeHoweverLongTheyTake() {
        BackupOccasion explicit = BackupOccasion.scheduled(TIMES, false, NIGHT.getEpochSecond(), true, NIGHT);

        for (BackupOccasion occasion : List.of(explicit, BackupOccasion.onDemand("a"))) {
            assertThat(occasion.freezeWindow(List.of(), Optional.empty(), NIGHT.plus(Duration.ofHours(9))))
                    .isEqualTo(ANY_TIME);
        }
    }

    @Test
    void aRetryACatchUpAndTheFirstBackupOfAnOldVolumeFreezeNothing() {
        List<SavedVolume> copies = List.of(Samples.frozen("a"));

        assertThat(window(copies, NIGHT.plusSeconds(300), false)).isEqualTo(NEVER);
        assertThat(window(copies, NIGHT.plus(Duration.ofHours(7)), true)).isEqualTo(NEVER);
        assertThat(window(List.of(), NOW.plus(Duration.ofDays(100)), true)).isEqualTo(NEVER);
    }

    @Test
    void aSiteThatIsOffEveryNightIsFrozenEverySecondMorning() {
        List<SavedVolume> copies = new ArrayList<>();
        for (int day = 0; day < 7; day++) {
            Instant boot = NIGHT.plus(Duration.ofDays(day)).plus(Duration.ofHours(6));
            copies.addFirst(
                    at(boot, window(copies, boot, true).equals(NEVER) ? Samples.live("a") : Samples.frozen("a")));
        }

        assertThat(copies.reversed())
                .extracting(copy -> copy.result().consistency())
                .containsExactly("live", "frozen", "live", "frozen", "live", "frozen", "live");
    }

    @Test
    void aFailingHookAndATargetThatReturnsCauseNoFreezeByDay() {
        Instant noon = NOW.plus(Duration.ofDays(9));
        Instant lastNight = noon.minus(Duration.ofHours(10));
        List<SavedVolume> old = List.of(Samples.frozen("a"));

        assertThat(window(old, noon, false)).isEqualTo(ANY_TIME);
        assertThat(window(List.of(at(lastNight, Samples.inconsistent("a")), old.getFirst()), noon, false))
                .isEqualTo(NEVER);
        assertThat(scheduled(noon, false).freezeWindow(old, Optional.of(lastNight), noon))
                .isEqualTo(NEVER);
    }

    @Test
    void onlyAScheduledBackupContinuesThoseSinceItsTime() {
        long slot = SaveSchedule.slot(TIMES, NOW);
        BackupManifest onDemand = Samples.backup(1, BackupManifest.ON_DEMAND);

        assertThat(scheduled(NOW, false).continues(Samples.backup(1, slot), NOW))
                .isTrue();
        assertThat(scheduled(NOW, false).continues(onDemand, NOW)).isTrue();
        assertThat(scheduled(NIGHT, true).continues(Samples.backup(1, slot), NIGHT))
                .isFalse();
        assertThat(scheduled(NIGHT, true).continues(onDemand, NIGHT)).isFalse();
        assertThat(BackupOccasion.onDemand("a").continues(onDemand, NOW)).isFalse();
    }

    @Test
    void aCopyWithoutAFreezeIsSavedButNotPreferred() {
        assertThat(Samples.live("a").isSaved()).isTrue();
        assertThat(Samples.live("a").hasGoodData()).isFalse();
        assertThat(Samples.inconsistent("a").isSaved()).isFalse();
    }

    private static Optional<Duration> window(List<SavedVolume> copies, Instant now, boolean isFirstAttempt) {
        return scheduled(now, isFirstAttempt).freezeWindow(copies, Optional.empty(), now);
    }

    private static BackupOccasion scheduled(Instant now, boolean isFirstAttempt) {
        return BackupOccasion.scheduled(TIMES, true, SaveSchedule.slot(TIMES, now), isFirstAttempt, now);
    }

    private static SavedVolume at(Instant time, SavedVolume copy) {
        return new SavedVolume(copy.source(), copy.repository(), copy.password(), time, copy.result());
    }
}
