package io.kvorum.membership.succession;

import io.kvorum.membership.SharedRecord;
import io.kvorum.store.Store;

/**
 * The last reset or restore of a cluster. It is stored in the datastore, so that each member and each snapshot has it.
 *
 * @param revision at which the cluster started, which exceeds that of its source and grows with the clock; 0 if there was no reset
 * @param cluster the ID of the etcd cluster that started then, which orders equal revisions
 * @param automatic true if new hosts have restored it without a command
 */
public record Generation(long revision, String cluster, boolean automatic) {
    public static final Generation FIRST = new Generation(0, "", false);

    static SharedRecord<Generation> in(Store store) {
        return new SharedRecord<>(store, "/kvorum/site/generation", Generation.class, FIRST);
    }

    /** Returns a later generation, which starts at least at this revision. */
    public Generation next(long atLeast, String nextCluster, boolean isAutomatic) {
        return new Generation(Math.max(revision + 1, atLeast), nextCluster, isAutomatic);
    }

    public boolean isLaterThan(Generation other) {
        return revision == other.revision ? cluster.compareTo(other.cluster) > 0 : revision > other.revision;
    }
}
