package io.kvorum.backups.repository;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Selects the backups that expire. Pure.
 *
 * @param count the number of scheduled backups, and of on-demand ones, to keep; 0 keeps all
 * @param weeks the number of weeks whose last backup is kept too
 * @param months the same for months
 */
public record BackupRetention(int count, int weeks, int months) {
    public static final BackupRetention DEFAULT = new BackupRetention(14, 5, 12);

    /** The default with another count. */
    public static BackupRetention ofCount(int count) {
        return new BackupRetention(count, DEFAULT.weeks, DEFAULT.months);
    }

    /** Keeps no weekly or monthly backups. */
    public static BackupRetention only(int count) {
        return new BackupRetention(count, 0, 0);
    }

    /**
     * Also keeps the last copies of each volume that still exists. An attempt that a repetition has replaced does not count.
     *
     * @param backups of one cluster, newest first
     * @param needed the names of further backups to keep
     */
    public List<BackupManifest> expired(List<BackupManifest> backups, Collection<String> needed) {
        Set<BackupManifest> kept = new HashSet<>();
        for (boolean isOnDemand : List.of(true, false)) {
            backups.stream()
                    .filter(each -> (each.slot() == BackupManifest.ON_DEMAND) == isOnDemand)
                    .filter(each -> isOnDemand || backups.stream().noneMatch(later -> replaces(later, each)))
                    .limit(count == 0 ? Long.MAX_VALUE : count)
                    .forEach(kept::add);
        }
        backups.stream()
                .limit(1)
                .flatMap(newest -> newest.volumes().stream())
                .filter(volume -> !volume.source().excluded())
                .forEach(volume -> {
                    newestWith(backups, volume.name(), SavedVolume::hasGoodData).ifPresent(kept::add);
                    newestWith(backups, volume.name(), SavedVolume::hasData).ifPresent(kept::add);
                });
        kept.addAll(lastOfEach(backups, weeks, day -> day.with(DayOfWeek.MONDAY)));
        kept.addAll(lastOfEach(backups, months, day -> day.withDayOfMonth(1)));
        return backups.stream()
                .filter(each -> !kept.contains(each) && !needed.contains(each.name()))
                .toList();
    }

    /** Prefers a backup in which no volume has failed or is only a live copy. */
    private static Collection<BackupManifest> lastOfEach(
            List<BackupManifest> backups, int periods, UnaryOperator<LocalDate> start) {
        Map<LocalDate, BackupManifest> last = new LinkedHashMap<>();
        for (BackupManifest backup : backups) {
            last.merge(
                    start.apply(LocalDate.ofInstant(backup.time(), ZoneOffset.UTC)),
                    backup,
                    (later, earlier) -> isComplete(later) || !isComplete(earlier) ? later : earlier);
        }
        return last.values().stream().limit(periods).toList();
    }

    private static boolean isComplete(BackupManifest backup) {
        return backup.volumes().stream()
                .allMatch(volume -> volume.result().error().isEmpty() && (volume.hasGoodData() || !volume.hasData()));
    }

    /** Finds the newest consistent copy of a volume, or else the newest one. */
    public static Optional<BackupManifest> bestWith(List<BackupManifest> backups, String volume) {
        return newestWith(backups, volume, SavedVolume::hasGoodData)
                .or(() -> newestWith(backups, volume, SavedVolume::hasData));
    }

    public static Optional<BackupManifest> newestWith(
            List<BackupManifest> backups, String volume, Predicate<SavedVolume> condition) {
        return backups.stream()
                .filter(each -> each.volume(volume).filter(condition).isPresent())
                .findFirst();
    }

    /** The last copy of a volume that was deleted in between is kept as a {@link DataLoss}. */
    private static boolean replaces(BackupManifest later, BackupManifest earlier) {
        return later.slot() == earlier.slot()
                && later.sequence() > earlier.sequence()
                && earlier.volumes().stream()
                        .filter(SavedVolume::hasGoodData)
                        .allMatch(volume -> later.volume(volume.name())
                                .map(SavedVolume::hasGoodData)
                                .orElse(true));
    }
}
