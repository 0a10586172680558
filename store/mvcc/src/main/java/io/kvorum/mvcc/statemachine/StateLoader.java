package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Lease;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.mvcc.storage.StoredState;
import io.kvorum.mvcc.storage.Table;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** Rebuilds the in-memory state from one scan of the disk at startup. Single-use and not thread-safe. */
final class StateLoader {
    private final ConcurrentMap<Key, KeyHistory> histories = new ConcurrentHashMap<>();
    private final LeaseTable leases = new LeaseTable();
    private long newest;

    StateLoader(StoredState disk) {
        disk.scan(Table.LEASES, Bytes.EMPTY, (key, value) -> {
            leases.restore(Lease.decode(value));
            return true;
        });
        disk.scan(Table.RECORDS, Bytes.EMPTY, (key, record) -> {
            add(key, record);
            return true;
        });
    }

    private void add(Bytes key, Bytes record) {
        RevisionKey at = RevisionKey.parse(key);
        if (RevisionKey.isTombstone(key)) {
            Key name = RecordCodec.keyOf(record);
            history(name).delete(at.main(), at.sub());
            leases.attach(name, LeaseId.NONE);
        } else {
            KeyValue item = RecordCodec.decode(record);
            long created = item.created().value();
            history(item.key()).put(at.main(), at.sub(), created, item.version());
            boolean isLeased = !item.lease().equals(LeaseId.NONE);
            leases.attach(isLeased ? RevisionWriter.ownCopy(item.key()) : item.key(), item.lease());
        }
        newest = at.main();
    }

    private KeyHistory history(Key key) {
        KeyHistory known = histories.get(key);
        if (known != null) {
            return known;
        }
        KeyHistory fresh = new KeyHistory();
        histories.put(RevisionWriter.ownCopy(key), fresh);
        return fresh;
    }

    KeyIndex index() {
        return KeyIndex.of(histories);
    }

    LeaseTable leases() {
        return leases;
    }

    /** Returns the revision of the last record, or 0 if there is none. */
    long newest() {
        return newest;
    }
}
