package io.kvorum.registry.service;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.registry.cache.UnreadableValue;
import io.kvorum.registry.request.ValueEncryption;
import io.kvorum.registry.storage.ObjectFormat;
import io.kvorum.registry.storage.StoredValue;
import io.kvorum.store.Consistency;
import io.kvorum.store.KeyScan;
import io.kvorum.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads ServiceCIDRs and all stored Services. The Services show which addresses and node ports are in use when the allocation records
 * are missing, as in data from Kubernetes before 1.33. Thread-safe.
 */
record StoredServices(Store store, ValueEncryption encryption) {
    private static final KeyRange SERVICES = KeyRange.prefix(Key.of("/registry/services/specs/"));

    private static final KeyRange CIDRS = KeyRange.prefix(Key.of("/registry/servicecidrs/"));

    List<ObjectNode> read(Consistency consistency) {
        return read(SERVICES, consistency);
    }

    /** Returns the keys and revisions of the Services in the local replica. */
    List<KeyValue> keys() {
        var keysOnly = new Operation.Range(
                SERVICES,
                Revision.ZERO,
                0,
                Operation.SortOrder.NONE,
                Operation.SortTarget.KEY,
                true,
                false,
                Operation.RevisionFilter.NONE);
        return store.range(keysOnly, Consistency.SERIALIZABLE).answer().items();
    }

    Optional<ObjectNode> find(Key key) {
        return read(KeyRange.single(key), Consistency.SERIALIZABLE).stream().findFirst();
    }

    List<ObjectNode> cidrs() {
        return read(CIDRS, Consistency.SERIALIZABLE);
    }

    private List<ObjectNode> read(KeyRange range, Consistency consistency) {
        List<ObjectNode> objects = new ArrayList<>();
        if (consistency == Consistency.LINEARIZABLE) {
            store.readBarrier();
        }
        for (KeyValue item : new KeyScan(store, range, Revision.ZERO)) {
            try {
                objects.add(ObjectFormat.parse(StoredValue.toJson(item, encryption)));
            } catch (UnreadableValue e) {
                // The watch cache logs the unreadable object.
            }
        }
        return objects;
    }
}
