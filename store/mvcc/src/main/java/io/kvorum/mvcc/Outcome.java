package io.kvorum.mvcc;

import io.kvorum.model.Revision;
import io.kvorum.mvcc.auth.AuthProblem;

/** The outcome of a command. */
public sealed interface Outcome {
    record Transacted(OperationResult.OfTxn answer) implements Outcome {}

    /** The transaction was applied, but the data that it read exceeds the {@code ReadBudget}. */
    record ResponseTooLarge() implements Outcome {}

    record Compacted() implements Outcome {}

    record LeaseGranted(Lease lease) implements Outcome {}

    record LeaseRevoked() implements Outcome {}

    /** The lease was renewed before its expiry was applied. */
    record LeaseKept() implements Outcome {}

    record LeaseCheckpointed() implements Outcome {}

    /** An alarm, a member or the auth state was changed, or already had the requested state. */
    record Changed() implements Outcome {}

    /** Nothing was changed. */
    sealed interface Rejected extends Outcome {}

    record RevisionCompacted(Revision compacted) implements Rejected {}

    record RevisionInFuture(Revision asked, Revision newest) implements Rejected {}

    record LeaseMissing(LeaseId id) implements Rejected {}

    record LeaseExists(LeaseId id) implements Rejected {}

    record Malformed(String reason) implements Rejected {}

    /** The NOSPACE alarm is active. */
    record NoSpace() implements Rejected {}

    /** The CORRUPT alarm is active. */
    record Corrupt() implements Rejected {}

    record AuthRejected(AuthProblem problem) implements Rejected {}
}
