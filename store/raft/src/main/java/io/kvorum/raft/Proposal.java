package io.kvorum.raft;

import io.kvorum.model.Bytes;

/** A proposed entry. The proposer either sees it applied or gets a call to {@link #rejected}. */
public interface Proposal {
    Bytes entry();

    /** Returns true if the log may delay the entry for a fraction of a second, to write it together with others. */
    default boolean canWait() {
        return false;
    }

    /** Reports that the entry will not or might not be committed. Called at most once, on a thread of the log; must not block. */
    void rejected(Rejection rejection);

    /** The reason why a proposal failed. */
    sealed interface Rejection {
        /** Not committed: there is no leader. */
        record NoLeader() implements Rejection {}

        /** Not committed: too many proposals are in flight; retry later. */
        record Busy() implements Rejection {}

        /** May still be committed: leadership changed or the connection failed while the entry was in flight. */
        record Unknown(String reason) implements Rejection {}

        /** Not committed: the disk is full; retry when there is free space. */
        record DiskFull(String reason) implements Rejection {}

        /** Not committed: the log is stopped or has failed. */
        record Stopped(String reason) implements Rejection {}
    }
}
