package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.mvcc.Lease;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.storage.Changes;
import io.kvorum.mvcc.storage.Table;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The leases and their attached keys. The state machine's thread writes it; any thread may read it. */
final class LeaseTable {
    private final Map<Long, Lease> leases = new ConcurrentSkipListMap<>();
    private final Map<LeaseId, ConcurrentSkipListSet<Key>> keysOf = new ConcurrentHashMap<>();
    private final Map<Key, LeaseId> leaseOf = new ConcurrentHashMap<>();
    private final AtomicLong heapBytes = new AtomicLong();

    long heapBytes() {
        return heapBytes.get();
    }

    void restore(Lease lease) {
        if (leases.put(lease.id().value(), lease) == null) {
            heapBytes.addAndGet(IndexCosts.LEASE_BYTES);
        }
    }

    boolean has(LeaseId id) {
        return leases.containsKey(id.value());
    }

    @Nullable
    Lease lease(LeaseId id) {
        return leases.get(id.value());
    }

    List<Lease> all() {
        return List.copyOf(leases.values());
    }

    List<Key> keys(LeaseId id) {
        ConcurrentSkipListSet<Key> keys = keysOf.get(id);
        return keys == null ? List.of() : List.copyOf(keys);
    }

    LeaseId of(Key key) {
        return leaseOf.getOrDefault(key, LeaseId.NONE);
    }

    void write(Lease lease, Changes changes) {
        restore(lease);
        changes.put(Table.LEASES, Lease.keyOf(lease.id()), lease.encode());
    }

    void remove(LeaseId id, Changes changes) {
        if (leases.remove(id.value()) != null) {
            heapBytes.addAndGet(-IndexCosts.LEASE_BYTES);
        }
        keysOf.remove(id);
        Bytes key = Lease.keyOf(id);
        changes.delete(Table.LEASES, key);
    }

    /** Attaches the key to only this lease. {@link LeaseId#NONE} detaches it. */
    void attach(Key key, LeaseId lease) {
        LeaseId before = lease.equals(LeaseId.NONE) ? leaseOf.remove(key) : leaseOf.put(key, lease);
        if (before != null) {
            heapBytes.addAndGet(-IndexCosts.of(key));
        }
        if (before != null && !before.equals(lease)) {
            ConcurrentSkipListSet<Key> keys = keysOf.get(before);
            if (keys != null) {
                keys.remove(key);
            }
        }
        if (!lease.equals(LeaseId.NONE)) {
            heapBytes.addAndGet(IndexCosts.of(key));
            keysOf.computeIfAbsent(lease, id -> new ConcurrentSkipListSet<>()).add(key);
        }
    }
}
