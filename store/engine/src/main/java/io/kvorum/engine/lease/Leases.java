package io.kvorum.engine.lease;

import io.kvorum.engine.request.AuthCheck;
import io.kvorum.engine.request.Proposer;
import io.kvorum.engine.request.Quota;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.model.Key;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.Lease;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.Fence;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The lease API of the store. Thread-safe; calls block and throw a {@link StoreException} on failure. */
public final class Leases {
    /** etcd's minimum with its default election timeout. */
    private static final long LEAST_SECONDS = 2;

    private static final int ANSWER_SECONDS = 5;

    private final Proposer proposer;
    private final LeaseExpiry clock;
    private final CurrentReplica currentReplica;
    private final Quota quota;
    private final QuorumChecks quorumChecks;
    private final ForwardedRenewals forwarded;
    private final long leastSeconds;

    /**
     * The calls that contact a quorum.
     *
     * @param stillLeads confirms that this member was still the leader at the time of the call
     * @param readBarrier blocks until this replica has every acknowledged write
     */
    public record QuorumChecks(Predicate<Fence> stillLeads, Runnable readBarrier) {}

    public Leases(
            Proposer proposer,
            LeaseExpiry clock,
            CurrentReplica currentReplica,
            Quota quota,
            QuorumChecks quorumChecks,
            ReplicatedLog log) {
        this.proposer = proposer;
        this.clock = clock;
        this.currentReplica = currentReplica;
        this.quota = quota;
        this.quorumChecks = quorumChecks;
        this.forwarded = ForwardedRenewals.of(log);
        this.leastSeconds = leastSeconds(log.electionTimeout());
    }

    /**
     * Returns the minimum lease TTL. As in etcd, it is 1.5 election timeouts, rounded up, so that there is time to renew after a leader
     * change.
     */
    private static long leastSeconds(Duration electionTimeout) {
        long millis = electionTimeout.toMillis() * 3 / 2;
        return Math.max(LEAST_SECONDS, Math.ceilDiv(millis, 1000));
    }

    /** @return the granted TTL, which may be longer than requested */
    public long grant(LeaseId id, long ttlSeconds, AuthCheck allowance) {
        quota.rejectWhenFull();
        long granted = Math.max(leastSeconds, ttlSeconds);
        proposer.propose(allowance.of(new Command.LeaseGrant(id, granted)), null);
        return granted;
    }

    /** Revokes the lease and deletes its keys. */
    public void revoke(LeaseId id, AuthCheck allowance) {
        proposer.propose(allowance.of(new Command.LeaseRevoke(id)), null);
    }

    /**
     * Renews the lease. The leader renews it in memory and then confirms that it is still the leader, because a new leader would count
     * the TTL from its own election. A follower forwards the renewal to the leader, and uses the Raft log if forwarding fails.
     *
     * @return the full TTL
     * @throws StoreException.LeaseNotFound if the lease does not exist or has expired
     */
    public long keepAlive(LeaseId id) {
        Lease lease = Optional.ofNullable(currentReplica.get().lease(id)).orElseGet(() -> confirmed(id));
        boolean isKnownShorter = lease.remainingSeconds() != 0;
        Fence fence = clock.fence();
        if (fence != null && !clock.renew(id)) {
            throw new StoreException.LeaseNotFound();
        }
        if (isKnownShorter
                || !(fence == null
                        ? forwarded.renewAtLeader(id)
                        : quorumChecks.stillLeads().test(fence))) {
            proposer.propose(new Command.LeaseCheckpoint(id, 0), null);
        }
        return lease.ttlSeconds();
    }

    /** Renews a lease in memory on behalf of a follower. Returns false if the renewal must go through the Raft log instead. */
    public boolean renewInMemory(LeaseId id) {
        Lease lease = currentReplica.get().lease(id);
        Fence fence = clock.fence();
        try {
            return lease != null
                    && lease.remainingSeconds() == 0
                    && fence != null
                    && clock.renew(id)
                    && quorumChecks.stillLeads().test(fence);
        } catch (StoreException _) {
            return false;
        }
    }

    /**
     * The state of a lease. Only the leader has the remaining TTL, so a follower first requests a checkpoint.
     *
     * @throws StoreException.LeaseNotFound if the lease does not exist
     */
    public State state(LeaseId id) {
        Lease lease = confirmed(id);
        if (!clock.isLeading()) {
            askLeader(id);
        }
        long left = clock.remainingSeconds(id).orElse(lease.ttlSeconds());
        return new State(lease.ttlSeconds(), left, currentReplica.get().mvcc().keysOf(id));
    }

    /** Reads the lease with a quorum, because this replica may have missed its grant or revocation. */
    private Lease confirmed(LeaseId id) {
        quorumChecks.readBarrier().run();
        Lease lease = currentReplica.get().lease(id);
        if (lease == null) {
            throw new StoreException.LeaseNotFound();
        }
        return lease;
    }

    private void askLeader(LeaseId id) {
        CountDownLatch told = clock.ask(id);
        try {
            // a leader that was just elected may miss a request
            for (int second = 0; second < ANSWER_SECONDS; second++) {
                proposer.propose(new Command.LeaseProbe(id), null);
                if (told.await(1, TimeUnit.SECONDS)) {
                    return;
                }
            }
            throw new StoreException.TimedOut("a lease request to the leader", Duration.ofSeconds(ANSWER_SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.OutcomeUnknown("interrupted while waiting");
        }
    }

    /** All leases, ordered by expiry time. */
    public List<LeaseId> all() {
        return clock.byDeadline(currentReplica.get().leases().stream().map(Lease::id));
    }

    /** The keys attached to the lease. */
    public List<Key> keysOf(LeaseId id) {
        return currentReplica.get().mvcc().keysOf(id);
    }

    /** The TTL of a lease and its keys, in order. */
    public record State(long grantedSeconds, long remainingSeconds, List<Key> keys) {
        public State {
            keys = List.copyOf(keys);
        }
    }
}
