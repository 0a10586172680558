package io.kvorum.mvcc;

import io.kvorum.model.Bytes;
import org.jspecify.annotations.Nullable;

/** A point-in-time view of the stored tables, and the state machine's only access to the disk. Not thread-safe. */
public interface StoredState {
    @Nullable
    Bytes read(Table table, Bytes key);

    /** Shows the entries from the key (inclusive) on, in order, until the visitor has had enough. */
    void scan(Table table, Bytes from, Visitor visitor);

    /** Visits entries. */
    @FunctionalInterface
    interface Visitor {
        /** @return whether to go on */
        boolean visit(Bytes key, Bytes value);
    }
}
