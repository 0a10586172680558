package io.kvorum.mvcc.storage;

import io.kvorum.model.Bytes;
import org.jspecify.annotations.Nullable;

/** A point-in-time view of the stored tables, and the state machine's only access to the disk. Not thread-safe. */
public interface StoredState {
    @Nullable
    Bytes read(Table table, Bytes key);

    /** Visits the entries in order, starting at the key (inclusive), until the visitor returns false. */
    void scan(Table table, Bytes from, Visitor visitor);

    /** Visits entries. */
    @FunctionalInterface
    interface Visitor {
        /** @return false to stop the scan */
        boolean visit(Bytes key, Bytes value);
    }
}
