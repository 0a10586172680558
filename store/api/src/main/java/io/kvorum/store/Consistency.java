package io.kvorum.store;

/** The consistency level of a read. */
public enum Consistency {
    /** Sees every write acknowledged before the read began; needs a quorum. */
    LINEARIZABLE,
    /** Sees this replica as it is; works without a quorum. */
    SERIALIZABLE
}
