package io.kvorum.backups.lost;

import io.kvorum.backups.repository.BackupKeys;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.SavedVolume;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Recognizes a site's clusters among those whose backups its token opens. Pure.
 *
 * @param name empty if {@code site-name} is not set
 * @param ignored the {@linkplain BackupKeys#clusterTag tags} of the clusters that an administrator has given up, or {@link #ALL}
 */
public record SiteIdentity(String name, List<String> ignored) {
    public static final String ALL = "all";
    public static final SiteIdentity UNNAMED = new SiteIdentity("", List.of());

    public boolean ignores(String tag) {
        return ignored.contains(ALL) || ignored.contains(tag);
    }

    /** Returns the clusters that a new backup of this one records as given up, so that the decision outlasts the setting. */
    public List<String> givenUp(List<BackupManifest> backups, String own) {
        return backups.stream()
                .filter(backup -> !backup.cluster().equals(own))
                .map(SiteIdentity::tagOf)
                .distinct()
                .filter(tag -> ignores(tag)
                        || backups.stream()
                                .anyMatch(each -> each.cluster().equals(own)
                                        && each.givenUp().contains(tag)))
                .toList();
    }

    /**
     * Returns the newest backup of each cluster that may be this site's, and that is not given up.
     *
     * @param backups newest first
     */
    public List<BackupManifest> clusters(List<BackupManifest> backups) {
        Set<String> seen = new HashSet<>();
        List<BackupManifest> newest = backups.stream()
                .filter(backup -> seen.add(backup.cluster()))
                .filter(backup -> name.isEmpty()
                        || backup.site().isEmpty()
                        || backup.site().equals(name))
                .filter(backup -> !ignores(tagOf(backup)))
                .toList();
        return newest.stream()
                .filter(backup -> backups.stream()
                        .noneMatch(other -> other.sequence() > backup.sequence()
                                && other.givenUp().contains(tagOf(backup))))
                .toList();
    }

    /** Returns the clusters that ended before the running one saved its first backup. */
    public List<BackupManifest> predecessors(List<BackupManifest> backups, String own) {
        long first = backups.stream()
                .filter(backup -> backup.cluster().equals(own))
                .mapToLong(BackupManifest::sequence)
                .min()
                .orElse(Long.MAX_VALUE);
        return clusters(backups).stream()
                .filter(backup -> !backup.cluster().equals(own) && backup.sequence() < first)
                .toList();
    }

    /** Returns the clusters among which a restore must choose. One that was started empty by mistake has no volume data. */
    public List<BackupManifest> candidates(List<BackupManifest> backups) {
        List<BackupManifest> all = clusters(backups);
        List<BackupManifest> withData = all.stream()
                .filter(backup -> backup.volumes().stream().anyMatch(SavedVolume::hasData))
                .toList();
        boolean isOneSite = all.stream()
                        .map(BackupManifest::site)
                        .filter(site -> !site.isEmpty())
                        .distinct()
                        .count()
                <= 1;
        return isOneSite && withData.size() == 1 ? withData : all;
    }

    public static String tagOf(BackupManifest backup) {
        return BackupKeys.clusterTag(backup.cluster());
    }
}
