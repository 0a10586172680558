package io.kvorum.raft;

/**
 * The replication progress of a member.
 *
 * @param lastIndex the last entry in its log
 * @param appliedIndex the last entry that it applied
 * @param missing the number of entries, known to the leader as committed, that its log lacks
 */
public record Progress(long lastIndex, long appliedIndex, long missing) {
    /** A learner that lacks more entries than this is not promoted. */
    public static final long CAUGHT_UP_ENTRIES = 1000;

    /**
     * Returns true if the member lacks few entries. A member without entries never counts as caught up, however short the log is: it may
     * lack the initial state, and does not know which member to vote for.
     */
    public boolean isCaughtUp() {
        return lastIndex > 0 && missing <= CAUGHT_UP_ENTRIES;
    }
}
