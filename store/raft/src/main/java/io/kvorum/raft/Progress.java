package io.kvorum.raft;

/**
 * The replication progress of a member.
 *
 * @param lastIndex the last entry in its log
 * @param appliedIndex the last entry that it applied
 * @param missing the number of entries, known to the leader as committed, that its log lacks
 */
public record Progress(long lastIndex, long appliedIndex, long missing) {
    /** A learner may be promoted when it lacks at most this many entries. A leader sends that many entries very quickly. */
    public static final long CAUGHT_UP_ENTRIES = 1000;

    /**
     * Returns true if the member may be promoted. A member without entries never counts as caught up, however short the log is: it may
     * lack the initial state, and does not know which member to vote for.
     */
    public boolean isCaughtUp() {
        return lastIndex > 0 && missing <= CAUGHT_UP_ENTRIES;
    }
}
