package io.kvorum.snapshot;

import io.kvorum.model.Bytes;

/**
 * The content of a snapshot: etcd's keys and values at one point in time, byte for byte. The store provides it for saving, and a {@link
 * SnapshotFile} for restoring. Not thread-safe.
 */
public interface SnapshotContent {
    /** Visits all entries of the bucket in key order. A missing bucket has no entries. */
    void scan(EtcdBucket bucket, Visitor visitor);

    /** Returns true if the content comes from a member that may lack committed changes. */
    default boolean isStale() {
        return false;
    }

    /** Visits entries. */
    @FunctionalInterface
    interface Visitor {
        void visit(Bytes key, Bytes value);
    }
}
