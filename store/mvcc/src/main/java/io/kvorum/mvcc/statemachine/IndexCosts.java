package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Key;

/** Estimates the heap of the key index and the lease table, with compressed object pointers. Stateless. */
public final class IndexCosts {
    /** Two numbers in an array that doubles when it is full. */
    public static final long CHANGE_BYTES = 32;

    /** A lease, its set of keys and the leader's expiry time. */
    public static final long LEASE_BYTES = 400;

    /** The nodes of two maps, the key's objects and an empty history. */
    private static final long KEY_BYTES = 200;

    private IndexCosts() {}

    /** The heap of a key without its changes. Attaching the key to a lease needs at most as much again. */
    public static long of(Key key) {
        return KEY_BYTES + key.bytes().length();
    }
}
