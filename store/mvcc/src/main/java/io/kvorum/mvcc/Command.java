package io.kvorum.mvcc;

import io.kvorum.model.Revision;
import io.kvorum.mvcc.auth.AuthChange;

/** A command for the state machine. Replicas that apply the same commands reach the same state. */
public sealed interface Command {
    /** Runs a transaction. */
    record Transact(Operation.Txn txn, TxnRules rules) implements Command {
        public Transact(Operation.Txn txn) {
            this(txn, TxnRules.FIRST);
        }
    }

    /** Compacts the history before the revision. */
    record Compact(Revision revision) implements Command {}

    /** Grants a lease. Only the leader expires it. */
    record LeaseGrant(LeaseId id, long ttlSeconds) implements Command {}

    /** Revokes a lease at a client's request, and deletes its keys in one revision. */
    record LeaseRevoke(LeaseId id) implements Command {}

    /**
     * Revokes a lease that the leader found expired, and deletes its keys in one revision. Has no effect if the lease was renewed after
     * the leader's check.
     *
     * @param renewals the number of renewals that the leader had seen
     */
    record LeaseExpire(LeaseId id, long renewals) implements Command {}

    /** Records the remaining TTL of a lease, so that a new leader does not restart the full TTL. A value of 0 renews the lease. */
    record LeaseCheckpoint(LeaseId id, long remainingSeconds) implements Command {}

    /** Requests that the leader checkpoint the remaining TTL of a lease. Changes nothing itself. */
    record LeaseProbe(LeaseId id) implements Command {}

    /** Activates or disarms an alarm of a member. */
    record ChangeAlarm(Alarm alarm, boolean isRaised) implements Command {}

    /** Sets the name and URLs of a member. */
    record DescribeMember(MemberRecord member) implements Command {}

    /** Deletes the record of a removed member. */
    record ForgetMember(long id) implements Command {}

    /** Records that all members support a cluster version. The version never decreases. */
    record RaiseClusterVersion(long version) implements Command {}

    /** Changes users, roles or permissions. */
    record ChangeAuth(AuthChange change) implements Command {}

    /** A command that was authorized at an auth revision. It has no effect if that revision has changed. */
    record Authorized(long authRevision, Command command) implements Command {}
}
