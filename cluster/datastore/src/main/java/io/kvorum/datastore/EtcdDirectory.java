package io.kvorum.datastore;

import io.kvorum.files.Directories;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Empties and fills {@code db/etcd} without renaming it, because it may be a mount point. Files that are set aside stay on their file
 * system: next to the directory, or else inside it. Used under the data directory's lock.
 */
public final class EtcdDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdDirectory.class);
    private static final String MEMBER = "member";
    private static final String DAMAGED = "etcd-damaged-";
    private static final String OLD = "etcd-old-";

    private final Path dataDirectory;
    private final Path etcd;

    /** @param serverDirectory {@code <data-dir>/server} */
    public EtcdDirectory(Path serverDirectory) {
        this.dataDirectory = serverDirectory.resolveSibling("");
        this.etcd = StoreOrigin.storeDirectory(serverDirectory);
    }

    /** Returns true if anything is left of the Raft log or the state. */
    public boolean hasData() {
        return Files.exists(etcd.resolve(MEMBER));
    }

    /** Moves a member to the node's {@link ReplacedData}. The other servers have its cluster's data, or it has never had any. */
    void setAsideDamaged(InstantSource clock) {
        try {
            keepDamaged(clock);
            moveTo(DAMAGED + 1);
            keepDamaged(clock);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot set aside the files in " + etcd, e);
        }
    }

    /** Takes every such directory, because an interruption can leave one. */
    private void keepDamaged(InstantSource clock) throws IOException {
        var store = new ReplacedData(dataDirectory, clock);
        for (Path root : List.of(etcd.resolveSibling(""), etcd)) {
            for (String name : Directories.names(root)) {
                if (name.startsWith(DAMAGED)) {
                    store.keep(
                            root.resolve(name),
                            root,
                            Origin.of(Origin.Kind.DATASTORE, "etcd"),
                            UUID.randomUUID().toString());
                }
            }
        }
    }

    /** Moves the member to {@code etcd-old-TIME}, which only the operator deletes, because it may be the only copy. */
    void setAsideOld(Instant now) throws IOException {
        long seconds = now.getEpochSecond();
        while (Files.exists(etcd.resolveSibling(OLD + seconds)) || Files.exists(etcd.resolve(OLD + seconds))) {
            seconds++;
        }
        moveTo(OLD + seconds);
    }

    /** Moves the data first, so that an interruption leaves either the whole member or one whose data is missing. */
    private void moveTo(String copy) throws IOException {
        if (hasData()) {
            Path directory = moved(MEMBER, copy);
            LOG.atWarn().addKeyValue("directory", directory).log("moved the previous etcd data aside");
        }
        for (String name : Directories.names(etcd)) {
            if (Files.isRegularFile(etcd.resolve(name))) {
                var _ = moved(name, copy);
            }
        }
    }

    private Path moved(String name, String copy) throws IOException {
        Path sibling = etcd.resolveSibling(copy);
        try {
            return movedInto(sibling, name);
        } catch (AtomicMoveNotSupportedException otherFileSystem) {
            if (Directories.isEmpty(sibling)) {
                Files.delete(sibling);
            }
            return movedInto(etcd.resolve(copy), name);
        }
    }

    private Path movedInto(Path directory, String name) throws IOException {
        Directories.createPrivate(directory);
        Files.move(etcd.resolve(name), directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        Directories.sync(directory);
        Directories.sync(etcd);
        return directory;
    }

    /** Copies a member into the emptied directory, and syncs it. */
    void copyFrom(Path source) throws IOException {
        try (Stream<Path> tree = Files.walk(source)) {
            for (Path each : tree.skip(1).toList()) {
                Files.copy(each, etcd.resolve(source.relativize(each)));
            }
        } catch (IOException e) {
            // Otherwise each attempt on a full disk would set aside another partial copy.
            for (String name : Directories.names(source)) {
                Directories.delete(etcd.resolve(name));
            }
            throw e;
        }
        Directories.syncAll(etcd.toRealPath());
    }
}
