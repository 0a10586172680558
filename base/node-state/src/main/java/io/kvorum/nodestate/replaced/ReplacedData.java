package io.kvorum.nodestate.replaced;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.ChecksummedFile;
import io.kvorum.files.DataMount;
import io.kvorum.files.Directories;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's store of deleted and replaced data. Data enters by an atomic move into a directory {@code .replaced} on its own file system,
 * and {@link ReplacedDataUpkeep} erases it after {@link #HOURS} hours of operation, or before its disk comes under pressure.
 *
 * <p>All state is on the disk, so each component and each offline command creates its own instance. Thread-safe.
 */
public record ReplacedData(Path dataDirectory, InstantSource clock) {
    public static final int HOURS = 7 * 24;
    public static final String DIRECTORY = ".replaced";

    /** The prefix of data whose erasure has begun, and that must never be taken for complete. */
    static final String ERASING = ".erasing-";

    private static final Logger LOG = LoggerFactory.getLogger(ReplacedData.class);

    /** These roots need no entry in the index. */
    private static final List<NodeFile> STANDARD_ROOTS =
            List.of(NodeFile.LOCAL_VOLUMES, NodeFile.REPLICATED_VOLUMES, NodeFile.SERVER, NodeFile.DB);

    /**
     * Moves a file or directory into the store. On a full disk, it is kept without its details.
     *
     * @param root a directory on the same file system, which only root can write; the data moves to its subdirectory {@code .replaced}
     * @param id distinguishes the entries of one subject by its first 8 characters; an entry with the same ID is never overwritten
     * @return empty if the data does not exist, as when the call is repeated
     */
    public Optional<KeptEntry> keep(Path data, Path root, Origin origin, String id) throws IOException {
        if (!Files.exists(data, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        Path directory = prepare(root);
        Path kept = directory.resolve(origin.name(id));
        while (Files.exists(kept, LinkOption.NOFOLLOW_LINKS)) {
            kept = directory.resolve(origin.name(UUID.randomUUID().toString()));
        }
        var entry = new KeptEntry(kept, origin, clock.instant(), 0, 0, 0);
        EntryFiles.tryWrite(entry);
        Files.move(data, kept, StandardCopyOption.ATOMIC_MOVE);
        Directories.sync(directory);
        Directories.sync(data.resolveSibling("."));
        register(root);
        LOG.atInfo()
                .addKeyValue("subject", origin.subject())
                .addKeyValue("path", kept)
                .log("set data aside; it is kept for seven days");
        return Optional.of(entry);
    }

    /** Returns the entry that {@link #keep} has created with these arguments. */
    public Optional<KeptEntry> find(Path root, Origin origin, String id) throws IOException {
        return EntryFiles.read(root.resolve(DIRECTORY).resolve(origin.name(id)));
    }

    /** Returns an unused path at which a caller can collect data for {@link #keep}. If it is abandoned, it is deleted after some hours. */
    public Path temporary(Path root) throws IOException {
        return prepare(root).resolve(".partial-" + UUID.randomUUID());
    }

    private Path prepare(Path root) throws IOException {
        Path directory = root.resolve(DIRECTORY);
        if (Files.isSymbolicLink(directory)) {
            throw new IOException(directory + " is a symbolic link; remove it");
        }
        Directories.createPrivate(directory);
        register(root);
        return directory;
    }

    /** Adds a root to the index if it has kept data. The kubelet calls it for each storage path, which repairs a lost index. */
    public void register(Path root) {
        if (Files.isDirectory(root.resolve(DIRECTORY), LinkOption.NOFOLLOW_LINKS)
                && standardRoots().noneMatch(root::equals)
                && ChecksummedFile.read(indexFile(root)).isEmpty()) {
            try {
                ChecksummedFile.write(indexFile(root), root.toString());
            } catch (UncheckedIOException e) {
                LOG.atWarn()
                        .addKeyValue("directory", root)
                        .addKeyValue("reason", String.valueOf(e.getCause()))
                        .log("failed to record a directory with kept data; the node finds it again at its next start");
            }
        }
    }

    private Path indexFile(Path root) {
        return NodeFile.REPLACED_INDEX
                .in(dataDirectory)
                .resolve(UUID.nameUUIDFromBytes(root.toString().getBytes(StandardCharsets.UTF_8))
                        .toString());
    }

    /** Returns all entries, the oldest first. */
    public List<KeptEntry> list() throws IOException {
        return list(_ -> true);
    }

    /** @param scope selects the roots; no other is accessed */
    List<KeptEntry> list(Predicate<Path> scope) throws IOException {
        LegacyIndex.adopt(this, scope);
        List<KeptEntry> entries = new ArrayList<>();
        for (Path directory : directories(scope)) {
            entries.addAll(EntryFiles.list(directory));
        }
        entries.sort(KeptEntry.OLDEST_FIRST);
        return entries;
    }

    /** Returns false if these roots keep nothing. It reads only the data directory, so no unresponsive share blocks it. */
    boolean mayHaveData(Predicate<Path> scope) {
        try {
            return standardRoots().anyMatch(root -> scope.test(root) && Files.exists(root.resolve(DIRECTORY)))
                    || Files.exists(LegacyIndex.in(dataDirectory))
                    || indexedRoots().stream().anyMatch(scope);
        } catch (IOException _) {
            return true;
        }
    }

    /** Returns true for a root outside the data directory that a network share can block. Does not access the share. */
    boolean isOnShare(Path root) {
        return standardRoots().noneMatch(root::equals) && DataMount.OF_HOST.reachesNetwork(root.resolve(DIRECTORY));
    }

    private Stream<Path> standardRoots() {
        return STANDARD_ROOTS.stream().map(row -> row.in(dataDirectory));
    }

    private Set<Path> indexedRoots() throws IOException {
        Set<Path> roots = new TreeSet<>();
        Path index = NodeFile.REPLACED_INDEX.in(dataDirectory);
        for (String name : Directories.names(index)) {
            ChecksummedFile.read(index.resolve(name)).map(Path::of).ifPresent(roots::add);
        }
        return roots;
    }

    /** Returns the existing directories {@code .replaced} of the selected roots. */
    List<Path> directories(Predicate<Path> scope) throws IOException {
        Set<Path> roots = indexedRoots();
        standardRoots().forEach(roots::add);
        return roots.stream()
                .filter(scope)
                .map(root -> root.resolve(DIRECTORY))
                .filter(directory -> Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS))
                .toList();
    }

    /** Protects an entry from giving way and from expiry while a restore reads it, for 12 hours at most. */
    public void hold(KeptEntry entry) throws IOException {
        Files.write(EntryFiles.holdOf(entry.path()), new byte[0]);
    }

    /** Ends the hold on the entry with this path, which may have left the store. */
    public void release(Path entry) throws IOException {
        Path directory = entry.resolve("..").normalize();
        if (!directories(root -> root.resolve(DIRECTORY).equals(directory)).isEmpty()) {
            Files.deleteIfExists(EntryFiles.holdOf(entry));
            if (!Files.exists(entry, LinkOption.NOFOLLOW_LINKS)) {
                Files.deleteIfExists(EntryFiles.descriptionOf(entry));
            }
        }
    }

    public boolean isHeld(KeptEntry entry) {
        return Files.exists(EntryFiles.holdOf(entry.path()));
    }

    /** Erases entries on the directory's file system so that these bytes leave the reserve free, but only if that succeeds. */
    public void makeRoom(Path directory, long bytes, long reserveBytes) throws IOException {
        makeRoom(directory, bytes, reserveBytes, _ -> true);
    }

    /** @param mayErase false for the entries to spare, such as those of the claim that needs the room */
    public void makeRoom(Path directory, long bytes, long reserveBytes, Predicate<KeptEntry> mayErase)
            throws IOException {
        if (!Files.isDirectory(directory) || directory.toFile().getUsableSpace() - bytes >= reserveBytes) {
            return;
        }
        List<KeptEntry> candidates = new ArrayList<>();
        boolean isShared = isOnShare(directory);
        for (KeptEntry entry : list(root -> isShared || !isOnShare(root))) {
            if (mayErase.test(entry)
                    && !isHeld(entry)
                    && KeptLogicalVolume.of(entry, this).isEmpty()
                    && EntryUsage.device(entry.directory()) == EntryUsage.device(directory)) {
                candidates.add(EntryUsage.measured(entry));
            }
        }
        long needed = bytes + reserveBytes - directory.toFile().getUsableSpace();
        var _ = free(candidates, KeptEntry::bytes, needed);
    }

    /**
     * Erases as many of the entries as it takes to free these bytes. Returns false, and erases none, if all would not suffice.
     *
     * @param candidates the oldest first
     */
    public boolean free(List<KeptEntry> candidates, ToLongFunction<KeptEntry> size, long bytes) throws IOException {
        List<KeptEntry> selected = ErasureOrder.toFree(candidates, size, bytes);
        for (KeptEntry entry : selected) {
            erase(entry, new Grounds.DiskPressure());
        }
        return !selected.isEmpty();
    }

    /** Erases data that its disk has no room to keep, and reports that. */
    public void eraseUnkept(Path data, Origin origin) throws IOException {
        Erasure.erase(data, new Grounds.DiskPressure());
        reportUnkept(origin);
    }

    /** Reports in the node's status that data has not had its full time. */
    public void reportUnkept(Origin origin) {
        new EarlyErasures(this).add(origin.subject());
    }

    /** Moves the data out of the store, to a path on its file system. */
    public void takeBack(KeptEntry entry, Path destination) throws IOException {
        Files.move(entry.path(), destination, StandardCopyOption.ATOMIC_MOVE);
        Directories.sync(destination.resolveSibling("."));
        Directories.sync(entry.directory());
        Files.deleteIfExists(EntryFiles.descriptionOf(entry.path()));
    }

    /** Erases an entry. Does nothing if it has left the store. */
    public void erase(KeptEntry entry, Grounds grounds) throws IOException {
        if (Files.exists(entry.path(), LinkOption.NOFOLLOW_LINKS)) {
            Path doomed = entry.path().resolveSibling(ERASING + UUID.randomUUID());
            Erasure.erase(entry.path().toString(), grounds, () -> {
                Optional<KeptLogicalVolume> volume = KeptLogicalVolume.of(entry, this);
                if (volume.isPresent()) {
                    volume.get().remove();
                }
                Files.move(entry.path(), doomed, StandardCopyOption.ATOMIC_MOVE);
                Directories.sync(entry.directory());
                Files.deleteIfExists(EntryFiles.descriptionOf(entry.path()));
                Directories.delete(doomed);
            });
            if (grounds instanceof Grounds.DiskPressure || grounds instanceof Grounds.Retention) {
                reportUnkept(entry.origin());
            }
        }
    }

    /** Completes the erasures that were interrupted, or that other threads have begun. */
    public void completeErasures() throws IOException {
        for (Path directory : directories(_ -> true)) {
            for (String name : Directories.names(directory)) {
                if (name.startsWith(ERASING)) {
                    Directories.delete(directory.resolve(name));
                }
            }
        }
    }

    /** Removes a directory {@code .replaced} and its entry in the index, if it is empty. */
    void removeIfEmpty(Path directory) throws IOException {
        try {
            Files.deleteIfExists(directory);
        } catch (DirectoryNotEmptyException _) {
            return;
        }
        Path root = directory.resolve("..").normalize();
        AtomicFile.delete(indexFile(root));
        register(root); // Another thread may have kept data meanwhile.
    }
}
