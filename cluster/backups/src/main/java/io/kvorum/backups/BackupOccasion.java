package io.kvorum.backups;

import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import io.kvorum.snapshot.schedule.CronTimes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The reason for a backup, which determines if it may freeze pods and run hooks. Pure.
 *
 * @param slot see {@link BackupManifest}
 * @param freezesUntil the end of the time in which any pod may be frozen
 * @param overdueBefore a volume whose last consistent copy is older may be frozen at any time
 */
record BackupOccasion(String name, long slot, Instant freezesUntil, Instant overdueBefore) {
    /** A backup that starts later than this after its scheduled time is a catch-up. */
    private static final Duration ON_TIME = Duration.ofMinutes(30);

    /** The time after the default schedule's start at which the night counts as over. */
    private static final Duration NIGHT = Duration.ofHours(2);

    private static final Duration MIN_OVERDUE = Duration.ofHours(36);

    static BackupOccasion onDemand(String name) {
        return new BackupOccasion(name, BackupManifest.ON_DEMAND, Instant.MAX, Instant.MIN);
    }

    /**
     * @param isNightly true for the default schedule
     * @param isFirstAttempt false if the backup repeats or supplements one of this scheduled time
     */
    static BackupOccasion scheduled(
            CronTimes times, boolean isNightly, long slot, boolean isFirstAttempt, Instant now) {
        Instant scheduled = Instant.ofEpochSecond(slot);
        boolean isOnTime = isFirstAttempt && now.isBefore(scheduled.plus(ON_TIME));
        Instant previous = times.last(scheduled.minusSeconds(1)).orElse(Instant.EPOCH);
        Instant limit = now.minus(MIN_OVERDUE);
        return new BackupOccasion(
                "scheduled-" + now.getEpochSecond(),
                slot,
                !isOnTime ? Instant.MIN : isNightly ? scheduled.plus(NIGHT) : Instant.MAX,
                previous.isBefore(limit) ? previous : limit);
    }

    /** Returns true if this backup need not save the volumes of an earlier one again. */
    boolean continues(BackupManifest earlier, Instant now) {
        return slot != BackupManifest.ON_DEMAND
                && (earlier.slot() == slot
                        || (earlier.slot() == BackupManifest.ON_DEMAND
                                && earlier.time().getEpochSecond() >= slot
                                && !earlier.time().isAfter(now)));
    }

    /**
     * Returns the time within which the node may freeze a volume's pods; see {@link NodeJob.Item}. A final pass that has failed counts like
     * a consistent copy, so that a failing hook is not repeated all day.
     *
     * @param copies the volume's entries in the target
     * @param elsewhere the time of its newest consistent copy in another target
     */
    Optional<Duration> freezeWindow(List<SavedVolume> copies, Optional<Instant> elsewhere, Instant now) {
        List<SavedVolume> saved = copies.stream().filter(SavedVolume::hasData).toList();
        boolean isOverdue = !saved.isEmpty()
                && elsewhere.filter(time -> !time.isBefore(overdueBefore)).isEmpty()
                && saved.getFirst().source().created().isBefore(overdueBefore)
                && saved.stream()
                        .filter(each -> !each.result().consistency().equals(VolumeResult.LIVE)
                                || !each.result().error().isEmpty())
                        .allMatch(each -> each.time().isBefore(overdueBefore)
                                || each.time().isAfter(now.plus(MIN_OVERDUE)));
        if (isOverdue || freezesUntil.equals(Instant.MAX)) {
            return Optional.empty();
        }
        return Optional.of(now.isBefore(freezesUntil) ? Duration.between(now, freezesUntil) : Duration.ZERO);
    }
}
