package io.kvorum.store;

/** The consistency level of a read. */
public enum Consistency {
    /** Sees every write acknowledged before the read started; needs a quorum. */
    LINEARIZABLE,
    /** Reads this replica's current state; works without a quorum. */
    SERIALIZABLE
}
