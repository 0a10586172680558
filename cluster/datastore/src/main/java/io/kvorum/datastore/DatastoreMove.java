package io.kvorum.datastore;

import io.kvorum.certificates.SharedBootstrapData;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.Folders;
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
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a cluster from another datastore into an embedded etcd, for {@code --cluster-init} or for servers that want to join.
 * What is cut off or fails leaves the old datastore as it is; the next start does it again, unless it failed and was for
 * others. Used by the starting thread.
 *
 * <pre>
 *  db/state.db            the old data, until the new etcd has its place
 *  db/etcd/moved          which SQLite file is still to be set aside
 *  db/state.db.migrated   the old data, for who wants to go back
 * </pre>
 */
public final class DatastoreMove {
    private static final Logger LOG = LoggerFactory.getLogger(DatastoreMove.class);
    private static final String MARK = "moved";

    /** Longer than a shared datastore waits for a leader that was killed. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(30);

    private final DatastoreSettings config;
    private final InstantSource clock;
    private final StoreFolders folders;

    public DatastoreMove(DatastoreSettings config, InstantSource clock, StoreFolders folders) {
        this.config = config;
        this.clock = clock;
        this.folders = folders;
    }

    /** Does it where it is due; afterwards this server has an embedded etcd with the data on its disk. */
    public void run() {
        var changeOver = new ChangeOver(config.serverFolder());
        Optional<ChosenDatastore> source = ChosenDatastore.toMove(config);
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

    private void move(ChosenDatastore source) {
        // afterwards there is no way back
        PortProbe.requireFree(config.peer());
        LOG.atInfo().addKeyValue("from", source.name()).log("migrating the cluster to embedded etcd");
        try (Store store = source.opening().open(clock)) {
            new SharedBootstrapData(store, config.serverFolder(), config.agentFolder())
                    .take(config.token(), clock.instant());
            var mark = new MigrationMark(store, config);
            Optional<Fence> soleUse =
                    source.isShared() ? Optional.of(mark.awaitSoleUse(ELECTION_TIMEOUT)) : Optional.empty();
            Path restoring = folders.begin();
            StoreCopy.Copied copied =
                    StoreCopy.into(restoring.resolve("member/state"), store, store instanceof SqlStore);
            if (copied.keys() == 0) {
                folders.discard();
                new DatastoreNote(config.serverFolder()).rejectEmpty(source);
                LOG.atInfo().addKeyValue("from", source.name()).log("no data to migrate, creating a new cluster");
                return;
            }
            ClusterReset.makeMember(config, restoring);
            Path file = source.file();
            if (file != null) {
                replace(file, restoring);
            }
            soleUse.ifPresent(mark::write);
            folders.complete();
            folders.finish(clock.instant());
            new DatastoreNote(config.serverFolder()).delete();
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

    /** Has the SQLite file set aside once the new etcd has its place. */
    static void replace(Path file, Path restoring) {
        AtomicFile.write(restoring.resolve(MARK), file.toString(), "rw-------");
    }

    /** True if a migration or restore was interrupted before it renamed the SQLite file. */
    static boolean isFileDue(Path serverFolder) {
        return Files.exists(StoreOrigin.storeFolder(serverFolder).resolve(MARK));
    }

    /** The logs belong to the file: its last changes, or what a change that was cut off has replaced. */
    private void setFileAside() {
        Path mark = StoreOrigin.storeFolder(config.serverFolder()).resolve(MARK);
        if (!Files.exists(mark)) {
            return;
        }
        try {
            Path file = Path.of(Files.readString(mark));
            Path folder = Objects.requireNonNull(file.getParent());
            for (String part : List.of("-journal", "-wal", "-shm", "")) {
                Path each = file.resolveSibling(file.getFileName() + part);
                if (Files.exists(each)) {
                    Path aside = file.resolveSibling(file.getFileName() + ".migrated" + part);
                    Files.move(each, aside, StandardCopyOption.ATOMIC_MOVE);
                }
            }
            Folders.sync(folder);
            Files.delete(mark);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot rename the migrated SQLite file", e);
        }
    }
}
