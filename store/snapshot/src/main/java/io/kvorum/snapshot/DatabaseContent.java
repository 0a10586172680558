package io.kvorum.snapshot;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Lease;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.store.Consistency;
import io.kvorum.store.KeyScan;
import io.kvorum.store.Revisioned;
import io.kvorum.store.Store;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Presents all keys of a SQL datastore as snapshot content, with their revisions; earlier history is marked as compacted. A SQL
 * datastore keeps only the TTL of a key's lease, and that TTL restarts after a restore. Values are read one at a time, so only the keys
 * are held in memory. Not thread-safe.
 */
public final class DatabaseContent implements PointInTimeContent {
    private final Store store;
    private final long sizeBytes;
    private final Path scratch;
    private final Revision at;
    private Runnable release = () -> {};
    private final List<Place> places = new ArrayList<>();
    private final SortedMap<Bytes, Bytes> leases = new TreeMap<>();

    private record Place(Revision modified, Key key) {}

    /**
     * Captures the current content.
     *
     * @param sizeBytes the approximate size on disk
     * @param scratch a directory for temporary files
     * @throws io.kvorum.store.StoreException if the store cannot be read; the other methods throw it too
     */
    public DatabaseContent(Store store, long sizeBytes, Path scratch) {
        this(store, sizeBytes, scratch, DatabaseContent::ofSeconds);
    }

    /** Like the other constructor, for a store whose lease IDs are not TTLs. */
    public DatabaseContent(Store store, long sizeBytes, Path scratch, Function<LeaseId, Lease> leaseOf) {
        this.store = store;
        this.sizeBytes = sizeBytes;
        this.scratch = scratch;
        this.at = store.readBarrier();
        new KeyScan(store, KeyRange.all(), at).forEach(item -> {
            places.add(new Place(item.modified(), item.key()));
            if (!item.lease().equals(LeaseId.NONE)) {
                Lease lease = leaseOf.apply(item.lease());
                leases.put(Lease.keyOf(lease.id()), lease.encode());
            }
        });
        places.sort(Comparator.comparing(Place::modified));
    }

    /** Captures the content of a store that does not compact until {@code release} is run, however long the snapshot takes. */
    public static DatabaseContent held(Store store, long sizeBytes, Path scratch, Runnable release) {
        try {
            var content = new DatabaseContent(store, sizeBytes, scratch);
            content.release = release;
            return content;
        } catch (RuntimeException e) {
            release.run();
            throw e;
        }
    }

    /** The etcd lease that represents a key's TTL in a SQL store. */
    public static Lease ofSeconds(LeaseId seconds) {
        return new Lease(seconds, seconds.value(), 0);
    }

    private KeyValue read(Key key) {
        Revisioned<OperationResult.OfRange> answered =
                store.range(new Operation.Range(KeyRange.single(key), at, 0), Consistency.SERIALIZABLE);
        return answered.answer().items().getFirst();
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public Path scratch() {
        return scratch;
    }

    @Override
    public void scan(EtcdBucket bucket, Visitor visitor) {
        switch (bucket) {
            case KEY -> scanKeys(visitor);
            case LEASE -> leases.forEach(visitor::visit);
            case META ->
                new SnapshotMeta(1, 1, at, at, Optional.empty(), Optional.empty(), Optional.empty())
                        .ofMeta()
                        .forEach(visitor::visit);
            case ALARM, AUTH, AUTH_ROLES, AUTH_USERS, CLUSTER, MEMBERS, MEMBERS_REMOVED -> {}
        }
    }

    private void scanKeys(Visitor visitor) {
        Revision before = Revision.ZERO;
        long sub = 0;
        for (Place place : places) {
            sub = place.modified().equals(before) ? sub + 1 : 0;
            before = place.modified();
            KeyValue item = read(place.key());
            visitor.visit(new RevisionKey(before.value(), sub).ofValue(), RecordCodec.encode(item));
        }
    }

    @Override
    public void close() {
        release.run();
    }
}
