package io.kvorum.datastore;

import io.kvorum.certificates.SharedBootstrapData;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.OperatorError;
import io.kvorum.snapshot.restore.StoreCopy;
import io.kvorum.sql.SqlStore;
import io.kvorum.store.Fence;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates a cluster from another datastore to embedded etcd, for {@code --cluster-init} or so that other servers can join.
 * An interrupted or failed migration leaves the old datastore unchanged. The next start repeats it, unless it failed and was
 * requested through {@link MigrationRequest}. Used by the starting thread.
 *
 * <pre>
 *  db/state.db            the old data, until the new etcd is in place
 *  db/etcd/moved          the path of the SQLite file that is still to be renamed
 *  db/state.db.migrated   the old data, kept for rollback
 * </pre>
 */
public final class DatastoreMigration {
    private static final Logger LOG = LoggerFactory.getLogger(DatastoreMigration.class);
    private static final String MARK = "moved";
    private static final String MIGRATED = ".migrated";

    /** The timeout for this server to become the leader. It is longer than a shared datastore takes to replace a killed leader. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(30);

    private final DatastoreSettings config;
    private final InstantSource clock;
    private final RestoreDirectories directories;

    public DatastoreMigration(DatastoreSettings config, InstantSource clock, RestoreDirectories directories) {
        this.config = config;
        this.clock = clock;
        this.directories = directories;
    }

    /** Migrates if necessary. Afterwards, the data is in this server's embedded etcd. */
    public void run() {
        var changeOver = new MigrationRequest(config.serverDirectory());
        Optional<SelectedDatastore> source = SelectedDatastore.toMove(config);
        changeOver.begin(clock.instant());
        try {
            source.ifPresent(this::move);
        } catch (RuntimeException e) {
            changeOver.failed(clock.instant());
            throw e;
        }
        setFileAside();
        changeOver.done();
    }

    void move(SelectedDatastore source) {
        // Check now, because the migration cannot be undone.
        PortProbe.requireFree(config.peer());
        LOG.atInfo().addKeyValue("from", source.name()).log("migrating the cluster to embedded etcd");
        try (Store store = source.opening().open(clock)) {
            new SharedBootstrapData(store, config.serverDirectory(), config.agentDirectory())
                    .take(config.token(), clock.instant());
            var mark = new MigrationGuard(store, config);
            Optional<Fence> soleUse =
                    source.isShared() ? Optional.of(mark.awaitSoleUse(ELECTION_TIMEOUT)) : Optional.empty();
            Path restoring = directories.begin();
            StoreCopy.Copied copied = copy(store, restoring);
            if (copied.keys() == 0) {
                directories.discard();
                new DatastoreMarkerFile(config.serverDirectory()).rejectEmpty(source);
                LOG.atInfo().addKeyValue("from", source.name()).log("no data to migrate, creating a new cluster");
                return;
            }
            ClusterReset.makeMember(config, restoring);
            Path file = source.file();
            if (file != null) {
                replace(file, restoring, clock.instant());
            }
            if (soleUse.isPresent() && copied.revision().next().isBefore(mark.write(soleUse.get()))) {
                // A server that seemed to be down may have acknowledged writes during the copy.
                restoring = directories.begin();
                copied = copy(store, restoring);
                ClusterReset.makeMember(config, restoring);
            }
            directories.complete();
            directories.finish(clock.instant());
            new DatastoreMarkerFile(config.serverDirectory()).delete();
            LOG.atInfo()
                    .addKeyValue("from", source.name())
                    .addKeyValue("keys", copied.keys())
                    .addKeyValue("revision", copied.revision())
                    .log("migrated the cluster to embedded etcd");
        } catch (StoreException e) {
            throw new OperatorError(
                    ("cannot read from %s, so the cluster was not migrated; restart the server when the datastore is "
                                    + "available: %s")
                            .formatted(source.name(), e.getMessage()),
                    e);
        }
    }

    private static StoreCopy.Copied copy(Store store, Path restoring) {
        return StoreCopy.into(restoring.resolve("member/state"), store, store instanceof SqlStore);
    }

    /** Marks the SQLite file to be renamed once the new etcd is in place. An earlier file of the new name is kept. */
    static void replace(Path file, Path restoring, Instant now) {
        StoreGuard.setAside(file.resolveSibling(file.getFileName() + MIGRATED), now);
        AtomicFile.write(restoring.resolve(MARK), file.toString(), "rw-------");
    }

    /** True if a migration or restore was interrupted before it renamed the SQLite file. */
    static boolean isFileDue(Path serverDirectory) {
        return Files.exists(StoreOrigin.storeDirectory(serverDirectory).resolve(MARK));
    }

    /**
     * Renames the SQLite file together with its journal files, which hold the latest changes or the undo data of an interrupted
     * transaction.
     */
    private void setFileAside() {
        Path mark = StoreOrigin.storeDirectory(config.serverDirectory()).resolve(MARK);
        if (!Files.exists(mark)) {
            return;
        }
        try {
            Path file = Path.of(Files.readString(mark));
            Path directory = Objects.requireNonNull(file.getParent());
            for (String part : List.of("-journal", "-wal", "-shm", "")) {
                Path each = file.resolveSibling(file.getFileName() + part);
                if (Files.exists(each)) {
                    Path aside = file.resolveSibling(file.getFileName() + MIGRATED + part);
                    Files.move(each, aside, StandardCopyOption.ATOMIC_MOVE);
                }
            }
            Directories.sync(directory);
            Files.delete(mark);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot rename the migrated SQLite file", e);
        }
    }
}
