package io.kvorum.engine.request;

import io.kvorum.mvcc.Applied;
import io.kvorum.raft.Proposal;

/** The result of a proposed entry, for the waiting caller. */
public sealed interface ProposalResult {
    record Done(Applied applied) implements ProposalResult {}

    /** The entry was committed in a term that its fence does not allow, and had no effect. */
    record Deposed(long term) implements ProposalResult {}

    record Rejected(Proposal.Rejection rejection) implements ProposalResult {}

    /** The store failed or stopped while the entry was in flight. */
    record Lost(String reason) implements ProposalResult {}
}
