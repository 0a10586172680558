package io.kvorum.backups.repository;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Selects the backups to delete. Stateless. */
public final class BackupRetention {
    private BackupRetention() {}

    /**
     * Keeps the given number of scheduled backups, as many on-demand ones, and the last copies of each volume that still exists. An
     * attempt that a repetition has replaced does not count.
     *
     * @param backups of one cluster, newest first
     * @param count 0 for all
     */
    public static List<BackupManifest> expired(List<BackupManifest> backups, int count) {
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
        return backups.stream().filter(each -> !kept.contains(each)).toList();
    }

    public static Optional<BackupManifest> newestWith(
            List<BackupManifest> backups, String volume, Predicate<SavedVolume> condition) {
        return backups.stream()
                .filter(each -> each.volume(volume).filter(condition).isPresent())
                .findFirst();
    }

    private static boolean replaces(BackupManifest later, BackupManifest earlier) {
        return later.slot() == earlier.slot()
                && later.sequence() > earlier.sequence()
                && earlier.volumes().stream()
                        .filter(SavedVolume::hasGoodData)
                        .allMatch(volume -> later.volume(volume.name())
                                .filter(SavedVolume::hasGoodData)
                                .isPresent());
    }
}
