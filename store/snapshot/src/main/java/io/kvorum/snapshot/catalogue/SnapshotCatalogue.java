package io.kvorum.snapshot.catalogue;

import io.kvorum.files.Directories;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.snapshot.SnapshotContent;
import io.kvorum.snapshot.SnapshotFile;
import io.kvorum.snapshot.SnapshotStatus;
import io.kvorum.snapshot.SnapshotWriter;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.SaveProgress.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * The snapshots in a directory. A snapshot gets its final name only after it is synced and verified. Thread-safe; one process at a time
 * saves.
 */
public final class SnapshotCatalogue {
    private final Path path;
    private final CatalogueDirectory directory;
    /** Held during disk I/O, because concurrent saves would only slow each other down. */
    private final ReentrantLock saving = new ReentrantLock();

    /** The modification times of the files that pruning found intact, so that not every save reads all retained snapshots. */
    private final Map<SavedSnapshot, Long> verified = new ConcurrentHashMap<>();

    public SnapshotCatalogue(Path directory) {
        this.path = directory;
        this.directory = CatalogueDirectory.of(directory);
    }

    public Path directory() {
        return path;
    }

    /**
     * Writes the content, verifies it, and only then gives it its final name.
     *
     * @throws SaveInProgress if another save is in progress
     * @throws SnapshotDamaged if the file differs from what was written
     * @throws SnapshotInaccessible on an I/O error
     */
    public SavedSnapshot save(SaveOptions order, SnapshotContent content, Instant now, SaveProgress progress) {
        if (!saving.tryLock()) {
            throw new SaveInProgress();
        }
        try {
            directory.create();
            directory.sweep(order.node(), now);
            SnapshotName name = freeName(order, now);
            Path part = path.resolve(name.text() + ".db" + CatalogueDirectory.PART);
            Path zip = path.resolve(name.text() + CatalogueDirectory.PART);
            try {
                Inspection seen = write(part, content, progress);
                if (order.isCompressed()) {
                    compress(part, name, zip, progress);
                }
                if (order.needsUpload()) {
                    Files.write(directory.uploadMarker(name.text()), new byte[0]);
                    Directories.sync(path);
                }
                Instant takenAt = name.takenAt().orElse(now);
                directory.publish(
                        order.isCompressed() ? zip : part,
                        name,
                        SnapshotDetails.of(order.node(), takenAt, order.tokenHash(), seen, content.isStale()));
                return read(path.resolve(name.text())).orElseThrow();
            } finally {
                Files.deleteIfExists(part);
                Files.deleteIfExists(zip);
            }
        } catch (IOException e) {
            throw new SnapshotInaccessible(path, "save into", e);
        } finally {
            saving.unlock();
        }
    }

    /** Returns an unused snapshot name. A second snapshot within the same second is named with the timestamp of the next second. */
    private SnapshotName freeName(SaveOptions order, Instant now) {
        Instant at = now;
        SnapshotName name = SnapshotName.of(order.prefix(), order.node(), at, order.isCompressed());
        while (Files.exists(path.resolve(name.text()))) {
            at = at.plusSeconds(1);
            name = SnapshotName.of(order.prefix(), order.node(), at, order.isCompressed());
        }
        return name;
    }

    private static Inspection write(Path part, SnapshotContent content, SaveProgress progress) {
        long[] done = {0};
        SnapshotStatus written = SnapshotWriter.write(
                part,
                (bucket, visitor) -> content.scan(bucket, (key, value) -> {
                    visitor.visit(key, value);
                    progress.reached(Step.WRITING, ++done[0]);
                }));
        progress.reached(Step.VERIFYING, 0);
        return verified(part, written);
    }

    private static Inspection verified(Path file, SnapshotStatus written) {
        Inspection seen = Inspection.of(file);
        if (!seen.status().equals(written)) {
            throw new SnapshotDamaged(
                    file,
                    0,
                    seen.status().totalBytes(),
                    "wrote %s but read back %s; check the disk for errors".formatted(written, seen.status()));
        }
        return seen;
    }

    /** Compresses the file, and verifies the archive by unpacking it. */
    private static void compress(Path plain, SnapshotName name, Path zip, SaveProgress progress) throws IOException {
        String entry = name.text().substring(0, name.text().length() - SnapshotName.COMPRESSED.length());
        ZipArchive.pack(plain, entry, zip, done -> progress.reached(Step.COMPRESSING, done));
        long bytes = Files.size(plain);
        Path again = plain.resolveSibling(plain.getFileName() + ".again" + CatalogueDirectory.PART);
        try {
            ZipArchive.unpack(zip, again, bytes);
            long differs = Files.mismatch(plain, again);
            if (differs >= 0) {
                throw new SnapshotDamaged(zip, 0, Files.size(zip), "the unpacked file differs at byte " + differs);
            }
        } finally {
            Files.deleteIfExists(again);
        }
    }

    /** The snapshots, oldest first. */
    public List<SavedSnapshot> list() {
        try {
            List<SavedSnapshot> found = new ArrayList<>();
            for (Path file : directory.files()) {
                read(file).ifPresent(found::add);
            }
            found.sort(Comparator.comparing(SavedSnapshot::createdAt).thenComparing(SavedSnapshot::name));
            return found;
        } catch (IOException e) {
            throw new SnapshotInaccessible(path, "list", e);
        }
    }

    /** Reads the description of a saved snapshot. Returns empty if the file was just deleted or its name is not a valid snapshot name. */
    private Optional<SavedSnapshot> read(Path file) throws IOException {
        try {
            var name = new SnapshotName(file.getFileName().toString());
            Optional<SnapshotDetails> particulars = directory.particulars(name.text());
            Instant changedAt = Files.getLastModifiedTime(file).toInstant();
            Instant createdAt =
                    particulars.map(SnapshotDetails::takenAt).or(name::takenAt).orElse(changedAt);
            return Optional.of(new SavedSnapshot(name, file, Files.size(file), createdAt, particulars));
        } catch (NoSuchFileException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Describes one file of this directory; empty if it is missing or its metadata is unreadable. */
    public Optional<SavedSnapshot> describe(Path file) {
        try {
            return read(file);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    public Optional<SavedSnapshot> named(SnapshotName name) {
        return list().stream().filter(each -> each.name().equals(name)).findFirst();
    }

    /** @return true if the snapshot existed */
    public boolean delete(SnapshotName name, Grounds grounds) {
        if (named(name).isEmpty()) {
            return false;
        }
        try {
            directory.delete(name.text(), grounds);
            return true;
        } catch (IOException e) {
            throw new SnapshotInaccessible(path.resolve(name.text()), "delete", e);
        }
    }

    /** Deletes the snapshots that the retention policy selects, and returns them. */
    public List<SavedSnapshot> prune(Retention retention) {
        List<SavedSnapshot> all = list();
        verified.keySet().retainAll(Set.copyOf(all));
        return retention.erase(
                path.toString(), retention.expired(all, SavedSnapshot::data, this::isStillIntact), this::delete);
    }

    private boolean isStillIntact(SavedSnapshot snapshot) {
        Long modified = snapshot.file().toFile().lastModified();
        boolean isIntact = modified.equals(verified.get(snapshot)) || isIntact(snapshot.file());
        if (isIntact) {
            verified.put(snapshot, modified);
        }
        return isIntact;
    }

    /** Returns the intact, non-empty snapshot with the newest data; empty if there is none or the directory is unreadable. */
    public Optional<SavedSnapshot> newestGood() {
        List<SavedSnapshot> left;
        try {
            left = new ArrayList<>(list());
        } catch (SnapshotInaccessible _) {
            return Optional.empty();
        }
        Map<SavedSnapshot, Optional<DataVersion>> known = new HashMap<>();
        Function<SavedSnapshot, Optional<DataVersion>> versions =
                each -> known.computeIfAbsent(each, SnapshotCatalogue::dataOf);
        while (!left.isEmpty()) {
            SavedSnapshot newest = SnapshotSelection.newest(left, versions).orElseThrow();
            if (versions.apply(newest).filter(DataVersion::isEmpty).isEmpty() && isIntact(newest.file())) {
                return Optional.of(newest);
            }
            left.remove(newest);
        }
        return Optional.empty();
    }

    public boolean needsUpload(SavedSnapshot snapshot) {
        return Files.exists(directory.uploadMarker(snapshot.name().text()));
    }

    public void clearUploadMarker(SavedSnapshot snapshot) {
        Path marker = directory.uploadMarker(snapshot.name().text());
        try {
            Files.deleteIfExists(marker);
        } catch (IOException e) {
            throw new SnapshotInaccessible(marker, "delete", e);
        }
    }

    /** Returns the recorded version, or else reads it from the snapshot, such as another host's. Empty if the file is unreadable. */
    public static Optional<DataVersion> dataOf(SavedSnapshot snapshot) {
        try {
            return snapshot.data().or(() -> Optional.of(inspect(snapshot.file()).data(false)));
        } catch (SnapshotDamaged | SnapshotInaccessible _) {
            return Optional.empty();
        }
    }

    /** Returns true if the file is readable and matches its checksum. Writes nothing. */
    public static boolean isIntact(Path file) {
        try {
            if (file.toString().endsWith(SnapshotName.COMPRESSED)) {
                ZipArchive.verify(file);
            } else {
                SnapshotFile.open(file).close();
            }
            return true;
        } catch (SnapshotDamaged | SnapshotInaccessible | IOException | IllegalArgumentException _) {
            return false;
        }
    }

    /** Reads a whole snapshot. A compressed one is first unpacked next to the archive. */
    public static Inspection inspect(Path file) {
        try (PlainSnapshot plain = PlainSnapshot.of(file)) {
            return Inspection.of(plain.file());
        }
    }
}
