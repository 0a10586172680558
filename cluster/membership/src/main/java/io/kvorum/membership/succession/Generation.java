package io.kvorum.membership.succession;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.membership.SharedRecord;
import io.kvorum.store.Store;

/**
 * The last reset or restore of a cluster. It is stored in the datastore, so that each member and each snapshot has it.
 *
 * @param revision at which the cluster started, which exceeds that of its source and grows with the clock; 0 if there was no reset
 * @param cluster the ID of the etcd cluster that started then, which orders equal revisions
 */
public record Generation(long revision, String cluster) {
    public static final Generation FIRST = new Generation(0, "");

    static SharedRecord<Generation> in(Store store) {
        return new SharedRecord<>(store, "/kvorum/site/generation", Generation.class, FIRST);
    }

    /** Call it at the first start after a reset. */
    public static void begin(EmbeddedStore store, long clusterId) {
        var next = new Generation(store.readBarrier().value(), Long.toHexString(clusterId));
        in(store).update(_ -> next);
    }

    public boolean isLaterThan(Generation other) {
        return revision == other.revision ? cluster.compareTo(other.cluster) > 0 : revision > other.revision;
    }
}
