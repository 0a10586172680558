package io.kvorum.datastore;

import io.kvorum.certificates.revocation.RevocationRecord;
import io.kvorum.certificates.revocation.StoredRevocations;
import io.kvorum.engine.state.StoredRevision;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.snapshot.EtcdBucket;
import io.kvorum.snapshot.SnapshotFile;
import io.kvorum.snapshot.catalogue.PlainSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import io.kvorum.sql.dialect.SqliteInspection;
import io.kvorum.store.Store;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the host's {@link RevocationRecord} before a restore, from the datastore that it replaces and from the newest snapshots. The
 * record may lack revocations, for example if the disk was full. Used under the data directory's lock.
 */
public record ReplacedRevocations(DatastoreSettings config, InstantSource clock) {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacedRevocations.class);

    /** Adds the revocations of a snapshot that is newer than the one to restore. */
    public static void keepFrom(Path snapshot, Path serverDirectory) {
        new RevocationRecord(serverDirectory).merge(inSnapshot(snapshot));
    }

    void keep(Path snapshotDirectory) {
        var record = new RevocationRecord(config.serverDirectory());
        merge(record, this::inEtcd);
        SelectedDatastore.present(config).ifPresent(sqlite -> merge(record, () -> inSqlite(sqlite)));
        for (Path directory : List.of(snapshotDirectory, NodeFile.SNAPSHOT_COPIES.inServer(config.serverDirectory()))) {
            new SnapshotCatalogue(directory)
                    .newestGood()
                    .ifPresent(snapshot -> merge(record, () -> inSnapshot(snapshot.file())));
        }
    }

    private static void merge(RevocationRecord record, Supplier<StoredRevocations> source) {
        try {
            record.merge(source.get());
        } catch (RuntimeException e) { // Damage of any kind is the usual reason for a restore.
            LOG.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log(
                            "failed to read the node revocations in replaced data; those that this host has recorded still apply");
        }
    }

    private StoredRevocations inEtcd() {
        var found = new StoredRevocations();
        Path state = StoreOrigin.storeDirectory(config.serverDirectory()).resolve("member/state");
        var _ = StoredRevision.read(state, (revision, value) -> add(found, revision, value));
        return found;
    }

    /** Opens only an intact file, because opening writes to it. */
    private StoredRevocations inSqlite(SelectedDatastore sqlite) {
        Path file = sqlite.file();
        if (file == null || !(SqliteInspection.of(file, Long.MAX_VALUE) instanceof SqliteInspection.Intact)) {
            return new StoredRevocations();
        }
        try (Store store = sqlite.opening().open(clock)) {
            return StoredRevocations.in(store, store.readBarrier());
        }
    }

    private static StoredRevocations inSnapshot(Path file) {
        var found = new StoredRevocations();
        try (PlainSnapshot plain = PlainSnapshot.of(file);
                SnapshotFile snapshot = SnapshotFile.open(plain.file())) {
            snapshot.scan(EtcdBucket.KEY, (revision, value) -> add(found, revision, value));
        }
        return found;
    }

    private static void add(StoredRevocations found, Bytes revision, Bytes value) {
        if (!RevisionKey.isTombstone(revision)) {
            found.add(RecordCodec.decode(value));
        }
    }
}
