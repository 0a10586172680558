package io.kvorum.backups.repository;

import io.kvorum.backups.storage.Location;
import io.kvorum.backups.storage.OpenTarget;
import io.kvorum.files.Directories;
import io.kvorum.nodestate.replaced.Erasure;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.ResticFailed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    private final Map<Location, List<HiddenMark>> marks = new LinkedHashMap<>();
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
                for (RepositoryFiles.Entry file : repository(location).files().list(HiddenMark.DIRECTORY)) {
                    HiddenMark.parse(file.name()).ifPresent(marksIn(location)::add);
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

    ClusterRepository repository(Location location) {
        return new ClusterRepository(target, location, keys);
    }

    /** Creates the repository {@code cluster} if needed, makes the current token open it, and removes the keys that no backup needs. */
    public void prepare(Location location, RepositorySetup setup, BackupHistory history, String cluster, Instant now)
            throws IOException, InterruptedException {
        String tag = BackupKeys.clusterTag(cluster);
        var current = new TokenKeys.Key(keys.mark(), history.writer().id(), tag);
        TokenKeys existing = repository(location).prepare(setup, current);
        // An unreadable manifest may be that of another writer.
        if (!isComplete(location) || existing.byId().values().stream().allMatch(current::equals)) {
            return;
        }
        // A cluster's first backup has volume repositories before it has a manifest.
        Set<String> others = Stream.concat(
                        backups().stream().map(each -> BackupKeys.clusterTag(each.cluster())),
                        location.files().directories("volumes").stream()
                                .filter(name -> name.matches("[0-9a-f]{12}-.*"))
                                .map(name -> name.split("-", 2)[0]))
                .filter(each -> !each.equals(tag))
                .collect(Collectors.toSet());
        for (String id : existing.obsolete(current, history, others, now)) {
            Erasure.erase(
                    "key %.8s in %s".formatted(id, target.target()),
                    new Grounds.OtherCopy("the key for the current token"),
                    () -> repository(location).files().delete("keys/" + id));
        }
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

    /** Returns the backups, including the hidden ones, newest first. */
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

    /** Saves a changed manifest beside each copy of a backup, with the same files. The caller then deletes the original. */
    public void saveChanged(BackupManifest backup, BackupManifest changed) throws IOException, InterruptedException {
        Directories.delete(target.scratch().resolve(ClusterRepository.CONTENT));
        extract(backup);
        for (Copy copy : copiesOf(backup)) {
            save(copy.repository().location(), changed);
        }
    }

    /** Returns the latest mark of each hidden backup, newest backup first. */
    public Map<BackupManifest, HiddenMark> marks() {
        Map<String, HiddenMark> latest = marks.values().stream()
                .flatMap(List::stream)
                .collect(Collectors.toMap(
                        HiddenMark::backup,
                        Function.identity(),
                        BinaryOperator.maxBy(
                                Comparator.comparingLong(HiddenMark::sequence).thenComparing(HiddenMark::time))));
        Map<BackupManifest, HiddenMark> found = new LinkedHashMap<>();
        for (BackupManifest backup : backups()) {
            Optional.ofNullable(latest.get(HiddenMark.idOf(backup))).ifPresent(mark -> found.put(backup, mark));
        }
        return found;
    }

    /** Starts the backup's grace period, also if it is hidden already. */
    public void hide(BackupManifest backup, HiddenMark.Reason reason, Instant now) throws IOException {
        show(backup);
        var mark = new HiddenMark(
                HiddenMark.idOf(backup), reason, now, backups().getFirst().sequence());
        for (Copy copy : copiesOf(backup)) {
            if (copy.repository().location().problem().isEmpty()) {
                copy.repository().files().write(mark.file(), 0, InputStream.nullInputStream());
                marksIn(copy.repository().location()).add(mark);
            }
        }
    }

    public void show(BackupManifest backup) throws IOException {
        String id = HiddenMark.idOf(backup);
        for (Map.Entry<Location, List<HiddenMark>> location : marks.entrySet()) {
            for (HiddenMark mark : List.copyOf(location.getValue())) {
                if (mark.backup().equals(id)) {
                    repository(location.getKey()).files().delete(mark.file());
                    location.getValue().remove(mark);
                }
            }
        }
    }

    private List<HiddenMark> marksIn(Location location) {
        return marks.computeIfAbsent(location, _ -> new ArrayList<>());
    }

    void forget(BackupManifest backup, Grounds grounds) throws IOException {
        Erasure.erase("backup %s in %s".formatted(backup.name(), target.target()), grounds, () -> {
            for (Copy copy : copiesOf(backup)) {
                copy.repository().files().delete("snapshots/" + copy.snapshot());
                cache.remove(copy.snapshot());
                copies.remove(copy);
            }
        });
        show(backup);
    }

    @Override
    public void close() throws IOException {
        target.close();
    }
}
