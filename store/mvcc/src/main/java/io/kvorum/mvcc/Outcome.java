package io.kvorum.mvcc;

import io.kvorum.model.Revision;
import io.kvorum.mvcc.auth.AuthProblem;

/** The outcome of a command. */
public sealed interface Outcome {
    record Transacted(OperationResult.OfTxn answer) implements Outcome {}

    /** The transaction was applied, but what it read exceeds the {@code ReadBudget}. */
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
    sealed interface Refused extends Outcome {}

    record RevisionCompacted(Revision compacted) implements Refused {}

    record RevisionInFuture(Revision asked, Revision newest) implements Refused {}

    record LeaseMissing(LeaseId id) implements Refused {}

    record LeaseExists(LeaseId id) implements Refused {}

    record Malformed(String reason) implements Refused {}

    /** The NOSPACE alarm is active. */
    record NoSpace() implements Refused {}

    /** The CORRUPT alarm is active. */
    record Corrupt() implements Refused {}

    record AuthRefused(AuthProblem problem) implements Refused {}
}
