package io.kvorum.snapshot.restore;

import io.kvorum.backend.BackendException;
import io.kvorum.engine.state.RestoredState;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.statemachine.Mvcc;
import io.kvorum.mvcc.storage.NameKey;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.mvcc.storage.Table;
import io.kvorum.raft.LogPosition;
import io.kvorum.snapshot.EtcdBucket;
import io.kvorum.snapshot.SnapshotFile;
import io.kvorum.snapshot.SnapshotMeta;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * Writes the records, leases, users and roles of a snapshot into a new state. Members and alarms are omitted, because they belong to the
 * old cluster. Stateless.
 */
public final class SnapshotRestore {

    /**
     * The position at which a restored member's log starts. It is after the first entry, so that a member with an empty state cannot
     * catch up from the log alone.
     */
    public static final LogPosition LOG_BEGIN = new LogPosition(1, 1);

    private SnapshotRestore() {}

    /**
     * Restores a snapshot into a directory that has no state yet.
     *
     * @param jump the revision bump, which also marks all earlier history as compacted; 0 does neither
     * @return the revision of the new state
     * @throws SnapshotDamaged if the file is damaged; the caller must then delete the partial directory
     */
    public static Revision into(Path dataDirectory, Path snapshot, long jump) {
        return restore(dataDirectory, snapshot, saved -> new Revision(saved.value() + jump));
    }

    /** Like {@link #into(Path, Path, long)}, for a cluster whose clients may have seen other restores. */
    public static Revision into(Path dataDirectory, Path snapshot, RevisionJump jump) {
        return restore(dataDirectory, snapshot, jump::from);
    }

    private static Revision restore(Path dataDirectory, Path snapshot, UnaryOperator<Revision> jump) {
        try (SnapshotFile file = SnapshotFile.open(snapshot);
                RestoredState state = RestoredState.create(dataDirectory, Files.size(snapshot))) {
            Revision newest = copyRecords(snapshot, file, state);
            copy(file, EtcdBucket.LEASE, Table.LEASES, state);
            copy(file, EtcdBucket.AUTH, Table.AUTH, state);
            file.scan(EtcdBucket.AUTH_USERS, (name, user) -> state.put(Table.USERS, NameKey.of(name), user));
            file.scan(EtcdBucket.AUTH_ROLES, (name, role) -> state.put(Table.ROLES, NameKey.of(name), role));
            SnapshotMeta facts = file.facts();
            Revision compacted = later(facts.scheduledCompaction(), facts.finishedCompaction());
            Revision saved = later(newest, compacted);
            Revision reached = jump.apply(saved);
            Mvcc.compactionFacts(reached.equals(saved) ? compacted : reached, facts.finishedCompaction())
                    .forEach((key, value) -> state.put(Table.META, key, value));
            state.finish(LOG_BEGIN);
            return reached;
        } catch (IOException e) {
            throw new SnapshotInaccessible(snapshot, "read", e);
        } catch (BackendException.NoSpace e) {
            throw new SnapshotInaccessible(snapshot, "restore", new IOException(e.getMessage(), e));
        }
    }

    private static Revision copyRecords(Path snapshot, SnapshotFile file, RestoredState state) throws IOException {
        long size = Files.size(snapshot);
        long[] newest = {1};
        file.scan(EtcdBucket.KEY, (key, record) -> {
            RevisionKey at = RevisionKey.parse(key);
            try {
                RecordCodec.decode(record);
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw new SnapshotDamaged(
                        snapshot, 0, size, "the record of revision %d is malformed: %s".formatted(at.main(), e));
            }
            newest[0] = at.main();
            // Copied unchanged, because the members of two clusters restored from one file compare their hashes.
            state.put(Table.RECORDS, key, record);
        });
        return new Revision(newest[0]);
    }

    private static void copy(SnapshotFile file, EtcdBucket bucket, Table table, RestoredState state) {
        file.scan(bucket, (key, value) -> state.put(table, key, value));
    }

    private static Revision later(Revision one, Revision other) {
        return one.isBefore(other) ? other : one;
    }
}
