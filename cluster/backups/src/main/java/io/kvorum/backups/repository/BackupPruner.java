package io.kvorum.backups.repository;

import io.kvorum.backups.storage.Location;
import io.kvorum.nodestate.replaced.Erasure;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Restic;
import io.kvorum.restic.ResticFailed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Deletes backups, and then the data that no manifest names. The next run completes an interrupted one. No backup may run meanwhile. Not
 * thread-safe.
 */
public final class BackupPruner {
    private final BackupCatalogue catalogue;
    private final Set<String> damaged;
    private final boolean isAlone;
    private final Consumer<String> progress;
    private final List<String> problems = new ArrayList<>();

    /** @param isExclusive true if no other writer or cluster can be uploading to it */
    private record Repository(Location location, String name, boolean isExclusive) {}

    private interface Prune {
        void run(String... arguments) throws IOException, InterruptedException;
    }

    /**
     * @param damaged the repositories that restic cannot prune. Each is deleted with its last backup.
     * @param isAlone false if another writer may be uploading what no manifest names yet
     */
    public BackupPruner(BackupCatalogue catalogue, List<String> damaged, boolean isAlone, Consumer<String> progress) {
        this.damaged = new LinkedHashSet<>(damaged);
        this.isAlone = isAlone;
        this.catalogue = catalogue;
        this.progress = progress;
    }

    /** Includes the repositories that this pruner has found damaged. */
    public List<String> damaged() {
        return List.copyOf(damaged);
    }

    /**
     * @param isThorough true to also prune the repositories that lose no backup, which discards interrupted uploads
     * @return the problems
     */
    public List<String> delete(Map<BackupManifest, Grounds> backups, String cluster, boolean isThorough)
            throws IOException, InterruptedException {
        List<BackupManifest> expired = List.copyOf(backups.keySet());
        for (Map.Entry<BackupManifest, Grounds> backup : backups.entrySet()) {
            catalogue.forget(backup.getKey(), backup.getValue());
            progressLine(backup.getKey(), catalogue.backups()).ifPresent(progress);
        }
        Map<String, List<SavedVolume>> kept = byRepository(catalogue.backups());
        Map<String, List<SavedVolume>> dropped = byRepository(expired);
        problems.addAll(catalogue.problems());
        for (Location location : catalogue.target().locations()) {
            // A manifest that is unreadable or lost may name any data.
            if (!catalogue.isComplete(location)
                    || !location.problem().isEmpty()
                    || !location.has(ClusterRepository.NAME + "/config")) {
                continue;
            }
            for (String directory : location.files().directories("volumes")) {
                String repository = "volumes/" + directory;
                boolean isExclusive = isAlone && repository.startsWith(BackupKeys.repositoryPrefix(cluster));
                if (isExclusive || dropped.containsKey(repository)) {
                    clean(
                            new Repository(location, repository, isExclusive),
                            kept.getOrDefault(repository, List.of()),
                            dropped.getOrDefault(repository, List.of()),
                            isThorough);
                }
            }
            if (isThorough || !expired.isEmpty()) {
                prune(
                        ClusterRepository.NAME,
                        arguments -> catalogue.repository(location).run(UnaryOperator.identity(), arguments));
            }
        }
        return problems;
    }

    /** Returns empty for a backup that remains in a rewritten form. */
    static Optional<String> progressLine(BackupManifest forgotten, List<BackupManifest> remaining) {
        boolean remains = remaining.stream()
                .anyMatch(each -> each.name().equals(forgotten.name()) && each.sequence() == forgotten.sequence());
        return remains ? Optional.empty() : Optional.of("deleting " + forgotten.name());
    }

    private void clean(Repository place, List<SavedVolume> kept, List<SavedVolume> dropped, boolean isThorough)
            throws IOException, InterruptedException {
        Location location = place.location();
        String repository = place.name();
        RepositoryFiles files = location.repository(repository);
        if (kept.isEmpty()) {
            Erasure.erase(
                    "repository %s in %s"
                            .formatted(repository, catalogue.target().target()),
                    new Grounds.Retention("that a repository ends with its last backup"),
                    () -> RepositorySetup.delete(files));
            return;
        }
        boolean losesBackup = false;
        for (RepositoryFiles.Entry snapshot : files.list("snapshots")) {
            Predicate<SavedVolume> names = volume -> volume.result().snapshot().equals(snapshot.name());
            if (kept.stream().noneMatch(names)
                    && (place.isExclusive() || dropped.stream().anyMatch(names))) {
                files.delete("snapshots/" + snapshot.name());
                losesBackup |= dropped.stream().anyMatch(names);
            }
        }
        if ((losesBackup || isThorough)
                && !damaged.contains(repository)
                && files.size("config").isPresent()) {
            Restic restic = catalogue
                    .target()
                    .restic(location, repository, kept.getFirst().password());
            prune(kept.getFirst().claim(), arguments -> {
                check(repository, restic);
                restic.command(arguments).run();
            });
        }
    }

    private void check(String repository, Restic restic) throws IOException, InterruptedException {
        try {
            new UploadLog(restic.files()).check(restic);
        } catch (ResticFailed e) {
            if (e.isAboutRepository()) {
                damaged.add(repository);
            }
            throw e;
        }
    }

    private void prune(String subject, Prune prune) throws IOException, InterruptedException {
        progress.accept("pruning " + subject);
        try {
            try {
                prune.run("prune", "--max-unused=10%");
            } catch (BackupFailed _) { // A full target has no room for repacking.
                prune.run("prune", "--max-repack-size=0");
            }
        } catch (ResticFailed | BackupFailed e) {
            if (e instanceof ResticFailed failure && failure.exitCode() == ResticFailed.LOCKED) {
                progress.accept("the repository of %s is locked, and will be pruned later".formatted(subject));
            } else {
                problems.add("failed to prune %s: %s".formatted(subject, e.getMessage()));
            }
        }
    }

    static Map<String, List<SavedVolume>> byRepository(List<BackupManifest> backups) {
        return backups.stream()
                .flatMap(each -> each.volumes().stream())
                .filter(each -> !each.source().excluded())
                .collect(Collectors.groupingBy(SavedVolume::repository));
    }
}
