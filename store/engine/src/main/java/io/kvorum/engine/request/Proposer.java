package io.kvorum.engine.request;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.entry.ClusterVersion;
import io.kvorum.engine.entry.Entry;
import io.kvorum.engine.entry.EntryCodec;
import io.kvorum.engine.entry.HeartbeatWrites;
import io.kvorum.engine.state.Health;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.Applied;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.Outcome;
import io.kvorum.raft.Proposal;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.Fence;
import io.kvorum.store.StoreException;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Proposes commands to the Raft log and reports when this member has applied them. Thread-safe. */
public final class Proposer {
    private final EngineConfig config;
    private final ReplicatedLog log;
    private final InstantSource clock;
    private final Parts parts;
    private final LongAdder failures = new LongAdder();

    private volatile CountDownLatch permission = new CountDownLatch(0);

    public Proposer(EngineConfig config, ReplicatedLog log, InstantSource clock, Parts parts) {
        this.config = config;
        this.log = log;
        this.clock = clock;
        this.parts = parts;
    }

    /** The proposer's dependencies. */
    public record Parts(Health health, Waiters waiters, Quorum quorum, ClusterVersion clusterVersion) {}

    /**
     * Proposes a command and waits until it is applied.
     *
     * @throws StoreException if the command was rejected or its outcome is unknown
     */
    public Applied propose(Command command, @Nullable Fence fence) {

        try (Waiters.Waiter waiter = enter(command, fence)) {
            ProposalResult result = waiter.await()
                    .orElseThrow(() -> failed(new StoreException.TimedOut("a write", config.requestDeadline())));
            return judged(result, fence);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.OutcomeUnknown("interrupted while waiting");
        }
    }

    /** Proposes nothing until the latch opens. */
    public void holdUntil(CountDownLatch latch) {
        permission = latch;
    }

    public void stop(String reason) {
        parts.health().stop(reason);
    }

    private void awaitPermission() throws InterruptedException {
        CountDownLatch latch = permission;
        if (latch.getCount() > 0
                && (log.leadership().leader() == null
                        || !latch.await(config.requestDeadline().toNanos(), TimeUnit.NANOSECONDS))) {
            parts.health().rejectReadsIfStopped();
            throw failed(new StoreException.NoQuorum(parts.quorum().lost()));
        }
    }

    /** The number of proposals that the log did not commit, or whose outcome is unknown. */
    public long failures() {
        return failures.sum();
    }

    private StoreException failed(StoreException failure) {
        failures.increment();
        return failure;
    }

    /** Returns a waiter, which the caller must close once it has the result. */
    private Waiters.Waiter enter(Command command, @Nullable Fence fence) throws InterruptedException {
        awaitPermission();
        try {
            parts.health().rejectWritesUnlessServing();
        } catch (StoreException e) {
            throw failed(e);
        }
        Entry.Id id = parts.waiters().nextId();
        Bytes entry = EntryCodec.encode(
                new Entry(id, clock.instant(), fence == null ? 0 : fence.term(), command),
                parts.clusterVersion().current() >= ClusterVersion.ENTRY_CHECKSUMS);
        if (entry.length() > config.maxRequestBytes()) {
            throw new StoreException.TooLarge(entry.length(), config.maxRequestBytes());
        }
        rejectUnreadable(entry);
        Waiters.Waiter waiter = parts.waiters().enter(id, entry, HeartbeatWrites.isNodeLease(command));
        try {
            log.propose(waiter);
        } catch (RuntimeException e) {
            failures.increment();
            waiter.close();
            throw e;
        }
        // If the store stopped between the check above and the registration, this waiter was not notified.
        parts.health().stopReason().ifPresent(reason -> parts.waiters().answer(id, new ProposalResult.Lost(reason)));
        return waiter;
    }

    /** Rejects an entry that cannot be decoded, because in the log it would stop every member. */
    private static void rejectUnreadable(Bytes entry) {
        try {
            EntryCodec.decode(entry);
        } catch (EntryCodec.Unreadable e) {
            throw new StoreException.Invalid("the datastore cannot encode the request: " + e.getMessage());
        }
    }

    private Applied judged(ProposalResult result, @Nullable Fence fence) {
        return switch (result) {
            case ProposalResult.Done done -> {
                if (done.applied().outcome() instanceof Outcome.Rejected rejected) {
                    throw exception(rejected);
                }
                yield done.applied();
            }
            case ProposalResult.Deposed deposed ->
                throw new StoreException.Deposed(fence == null ? new Fence(0) : fence, deposed.term());
            case ProposalResult.Rejected rejected -> throw failed(exception(rejected.rejection()));
            case ProposalResult.Lost lost -> throw failed(new StoreException.OutcomeUnknown(lost.reason()));
        };
    }

    private StoreException exception(Proposal.Rejection rejection) {
        return switch (rejection) {
            case Proposal.Rejection.NoLeader ignored ->
                new StoreException.NoQuorum(parts.quorum().lost());
            case Proposal.Rejection.Busy ignored -> new StoreException.Busy();
            case Proposal.Rejection.Unknown unknown -> new StoreException.OutcomeUnknown(unknown.reason());
            case Proposal.Rejection.DiskFull full -> new StoreException.DiskFull(full.reason());
            case Proposal.Rejection.Stopped stopped -> new StoreException.Stopped(stopped.reason());
        };
    }

    private StoreException exception(Outcome.Rejected rejected) {
        return switch (rejected) {
            case Outcome.RevisionCompacted compacted -> new StoreException.Compacted(compacted.compacted());
            case Outcome.RevisionInFuture future -> new StoreException.FutureRevision(future.asked(), future.newest());
            case Outcome.LeaseMissing ignored -> new StoreException.LeaseNotFound();
            case Outcome.LeaseExists ignored -> new StoreException.LeaseExists();
            case Outcome.Malformed malformed -> new StoreException.Invalid(malformed.reason());
            case Outcome.NoSpace ignored -> new StoreException.Full(config.quotaBytes(), config.quotaBytes());
            case Outcome.Corrupt ignored -> new StoreException.Corrupt();
            case Outcome.AuthRejected auth -> new StoreException.AuthRejected(auth.problem());
        };
    }
}
