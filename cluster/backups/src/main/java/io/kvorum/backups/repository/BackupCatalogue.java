package io.kvorum.backups.repository;

import io.kvorum.backups.storage.Location;
import io.kvorum.backups.storage.OpenTarget;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.ResticFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;

/** The backups in all locations of a target. It owns the open target. Any thread may read it while none changes it. */
public final class BackupCatalogue implements AutoCloseable {
    private static final int MAX_CACHED_VOLUMES = 5000;

    /** A backup's snapshot in the cluster repository of one location. */
    record Copy(ClusterRepository repository, String snapshot, BackupManifest manifest) {}

    private final OpenTarget target;
    private final BackupKeys keys;
    private final Map<String, BackupManifest> cache;
    private final List<Copy> copies = new ArrayList<>();
    private final Map<Location, String> problems = new LinkedHashMap<>();

    private BackupCatalogue(OpenTarget target, BackupKeys keys, Map<String, BackupManifest> cache) {
        this.target = target;
        this.keys = keys;
        this.cache = cache;
    }

    /** @param cache manifests by snapshot ID, because reading one takes a run of restic */
    public static BackupCatalogue read(OpenTarget target, BackupKeys keys, Map<String, BackupManifest> cache)
            throws IOException, InterruptedException {
        if (cache.values().stream().mapToInt(each -> 1 + each.volumes().size()).sum() > MAX_CACHED_VOLUMES) {
            cache.clear();
        }
        var catalogue = new BackupCatalogue(target, keys, cache);
        try {
            catalogue.readAll();
            return catalogue;
        } catch (InterruptedException | RuntimeException e) {
            target.close();
            throw e;
        }
    }

    private void readAll() throws InterruptedException {
        int failures = 0;
        for (Location location : target.locations()) {
            try {
                for (RepositoryFiles.Entry snapshot :
                        repository(location).files().list("snapshots")) {
                    readOne(location, snapshot.name());
                }
            } catch (IOException | BackupFailed e) {
                problems.put(location, BackupFailed.describe(e));
                if (++failures == target.locations().size()) {
                    throw new BackupFailed(BackupFailed.describe(e), e);
                }
            }
        }
        if (copies.isEmpty()) {
            var _ = target.writable(); // An unmounted directory is not an empty target.
        }
    }

    private void readOne(Location location, String snapshot) throws InterruptedException {
        try {
            BackupManifest known = cache.get(snapshot);
            add(location, snapshot, known == null ? repository(location).read(snapshot) : known);
        } catch (IOException | ResticFailed | JacksonException e) {
            problems.put(
                    location,
                    "the snapshot %.8s of the repository cluster is unreadable: %s"
                            .formatted(snapshot, e instanceof JacksonException ? "invalid manifest" : e.getMessage()));
        }
    }

    private void add(Location location, String snapshot, BackupManifest manifest) {
        cache.put(snapshot, manifest);
        copies.add(new Copy(repository(location), snapshot, manifest));
    }

    public OpenTarget target() {
        return target;
    }

    public BackupKeys keys() {
        return keys;
    }

    /** Returns the same backups, which only the token opens, as in a recovery. Closing either catalogue closes both. */
    BackupCatalogue withTokenOnly() {
        var other = new BackupCatalogue(target, new BackupKeys(keys.token(), ""), cache);
        copies.forEach(copy -> other.add(copy.repository().location(), copy.snapshot(), copy.manifest()));
        other.problems.putAll(problems);
        return other;
    }

    public ClusterRepository repository(Location location) {
        return new ClusterRepository(target, location, keys);
    }

    /** Returns the reasons why backups may be missing from this catalogue. */
    public List<String> problems() {
        return problems.entrySet().stream()
                .map(each -> (each.getKey().server().isEmpty()
                                ? ""
                                : "on " + each.getKey().server() + ", ")
                        + each.getValue())
                .toList();
    }

    boolean isComplete(Location location) {
        return !problems.containsKey(location);
    }

    /** Returns the backups, newest first. */
    public List<BackupManifest> backups() {
        return copies.stream()
                .map(Copy::manifest)
                .distinct()
                .sorted(Comparator.comparingLong(BackupManifest::sequence)
                        .thenComparing(BackupManifest::time)
                        .reversed())
                .toList();
    }

    public List<BackupManifest> backupsOf(String cluster) {
        return backups().stream().filter(each -> each.cluster().equals(cluster)).toList();
    }

    public Optional<BackupManifest> named(String name) {
        return backups().stream().filter(each -> each.name().equals(name)).findFirst();
    }

    List<Copy> copiesOf(BackupManifest backup) {
        return copies.stream().filter(each -> each.manifest().equals(backup)).toList();
    }

    /** Finds the location that has a volume's data. */
    public Optional<Location> locate(SavedVolume volume) throws IOException {
        for (Location location : target.locations()) {
            if (volume.hasData() && location.has(volume.snapshotFile())) {
                return Optional.of(location);
            }
        }
        return Optional.empty();
    }

    public void save(Location location, BackupManifest manifest) throws IOException, InterruptedException {
        add(location, repository(location).save(manifest), manifest);
    }

    /** Downloads a backup's snapshot and bundle, and returns their directory. */
    public Path extract(BackupManifest backup) throws IOException, InterruptedException {
        Copy copy = copiesOf(backup).getFirst();
        return copy.repository().extract(copy.snapshot());
    }

    void forget(BackupManifest backup) throws IOException {
        for (Copy copy : copiesOf(backup)) {
            copy.repository().files().delete("snapshots/" + copy.snapshot());
            cache.remove(copy.snapshot());
            copies.remove(copy);
        }
    }

    @Override
    public void close() throws IOException {
        target.close();
    }
}
