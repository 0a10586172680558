package io.kvorum.snapshot.restore;

import io.kvorum.engine.state.RestoredState;
import io.kvorum.model.KeyRange;
import io.kvorum.model.OperatorError;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Lease;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.Operation.RevisionFilter;
import io.kvorum.mvcc.Operation.SortOrder;
import io.kvorum.mvcc.Operation.SortTarget;
import io.kvorum.mvcc.statemachine.Mvcc;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.mvcc.storage.Table;
import io.kvorum.snapshot.DatabaseContent;
import io.kvorum.store.Consistency;
import io.kvorum.store.KeyScan;
import io.kvorum.store.Store;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Copies all keys of another store into a new state of the embedded store. The keys keep their revisions, and all earlier history is
 * marked as compacted. Stateless.
 */
public final class StoreCopy {
    private static final long CONTENT_BYTES = 1L << 30;

    private StoreCopy() {}

    /** The number of copied keys and the revision at which they were read. */
    public record Copied(Revision revision, long keys) {}

    /**
     * Copies into a directory that has no state yet. After a failure, the caller must delete the partial directory.
     *
     * @param isDatabase whether the source is a SQL store, whose TTLs restart in the copy; the leases of other stores cannot be read, so
     *     their keys never expire
     * @throws io.kvorum.store.StoreException if the source cannot be read
     * @throws OperatorError if the copy has a different number of keys than the source
     */
    public static Copied into(Path dataDirectory, Store source, boolean isDatabase) {
        try (RestoredState state = RestoredState.create(dataDirectory, CONTENT_BYTES)) {
            Revision at = source.readBarrier();
            Map<Long, Long> changes = new HashMap<>();
            Set<LeaseId> leases = new HashSet<>();
            new KeyScan(source, KeyRange.all(), at).forEach(item -> {
                long main = item.modified().value();
                long sub = changes.merge(main, 1L, Long::sum) - 1; // a transaction may have changed several keys
                state.put(
                        Table.RECORDS,
                        new RevisionKey(main, sub).ofValue(),
                        RecordCodec.encode(isDatabase ? item : withoutLease(item)));
                if (isDatabase && !item.lease().equals(LeaseId.NONE)) {
                    leases.add(item.lease());
                }
            });
            leases.stream()
                    .map(DatabaseContent::ofSeconds)
                    .forEach(lease -> state.put(Table.LEASES, Lease.keyOf(lease.id()), lease.encode()));
            Mvcc.compactionFacts(at, at).forEach((key, value) -> state.put(Table.META, key, value));
            state.finish(SnapshotRestore.LOG_BEGIN);
            long keys = state.count(Table.RECORDS);
            compare(source, at, keys);
            return new Copied(at, keys);
        }
    }

    private static void compare(Store source, Revision at, long copied) {
        var all = new Operation.Range(
                KeyRange.all(), at, 0, SortOrder.NONE, SortTarget.KEY, true, true, RevisionFilter.NONE);
        long present = source.range(all, Consistency.LINEARIZABLE).answer().count();
        if (present != copied) {
            throw new OperatorError(
                    "the copy of the datastore contains only %d of its %d keys; the source datastore is unchanged"
                            .formatted(copied, present));
        }
    }

    private static KeyValue withoutLease(KeyValue item) {
        return new KeyValue(item.key(), item.value(), item.created(), item.modified(), item.version(), LeaseId.NONE);
    }
}
