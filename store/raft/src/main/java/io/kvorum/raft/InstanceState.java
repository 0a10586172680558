package io.kvorum.raft;

/** The state of one copy of a member's files. Only one copy at a time takes part in the cluster. */
public enum InstanceState {
    ACCEPTED,
    /** It exchanges no Raft message until enough other members have recorded it in place of the previous instance. */
    UNCONFIRMED,
    /** Another instance is running. This state is final. */
    DUPLICATE
}
