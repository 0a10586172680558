package io.kvorum.raft;

/**
 * The replication progress of a member.
 *
 * @param lastIndex the last entry in its log
 * @param appliedIndex the last entry that it applied
 * @param missing the number of entries, known to the leader as committed, that its log lacks
 */
public record Progress(long lastIndex, long appliedIndex, long missing) {
    /** A learner may get its vote when it lacks at most this much: what a leader sends in a moment. */
    public static final long CAUGHT_UP_ENTRIES = 1000;

    /**
     * A member without any entry has not, however young the log is: it may lack the state that the log begins with, and does
     * not know whom to give its vote to.
     */
    public boolean isCaughtUp() {
        return lastIndex > 0 && missing <= CAUGHT_UP_ENTRIES;
    }
}
