package io.kvorum.engine;

import io.kvorum.backend.BackendException;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.entry.ClusterVersion;
import io.kvorum.engine.entry.MemberQuery;
import io.kvorum.engine.lease.ForwardedRenewals;
import io.kvorum.engine.lease.LeaseExpiry;
import io.kvorum.engine.lease.Leases;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.engine.member.LearnerPromoter;
import io.kvorum.engine.member.Members;
import io.kvorum.engine.request.AppliedIndex;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.engine.request.Proposer;
import io.kvorum.engine.request.Quorum;
import io.kvorum.engine.request.Quota;
import io.kvorum.engine.request.ReadBarrierBatcher;
import io.kvorum.engine.request.Reads;
import io.kvorum.engine.request.TxnWrites;
import io.kvorum.engine.request.ValueCopyLimit;
import io.kvorum.engine.request.Waiters;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.engine.state.DamageRecord;
import io.kvorum.engine.state.Health;
import io.kvorum.engine.state.Replica;
import io.kvorum.engine.state.Scrubber;
import io.kvorum.engine.watch.SingleWatch;
import io.kvorum.engine.watch.WatchGroup;
import io.kvorum.engine.watch.WatchHub;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.model.metrics.Histogram;
import io.kvorum.model.task.Threads;
import io.kvorum.mvcc.Applied;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.KeyPage;
import io.kvorum.mvcc.Lease;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.mvcc.Outcome;
import io.kvorum.mvcc.TxnRules;
import io.kvorum.mvcc.statemachine.ReadBudget;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.PeerTraffic;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.LeadershipListeners;
import io.kvorum.store.Revisioned;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.StoreStatus;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The embedded datastore: one member of a Raft cluster, with its state in an LMDB file. Thread-safe. */
public final class EmbeddedStore implements Store {
    private final EngineConfig config;
    private final ReplicatedLog log;
    private final CurrentReplica currentReplica;
    private final Health health = new Health();
    private final Quorum quorum;
    private final LeadershipListeners leadershipListeners = new LeadershipListeners();
    private final Waiters waiters;
    private final AppliedIndex appliedIndex;
    private final ReadBarrierBatcher readBarrierBatcher;
    private final WatchHub watchHub;
    private final Committer committer;
    private final Sweeper sweeper;
    private final Applier applier;
    private final Proposer proposer;
    private final Quota quota;
    private final Reads reads;
    private final LeaseExpiry leaseExpiry;
    private final AutoCompactor autoCompactor;
    private final Leases leases;
    private final Maintenance maintenance;
    private final SpaceMaintenance spaceMaintenance;
    private final Members members;
    private final LearnerPromoter learnerPromoter;
    private final CorruptionCheck corruptionCheck;
    private final ClusterVersion clusterVersion;
    private final Accounts accounts;
    private final Scrubber scrubber;
    private final DamageRecord damageRecord;

    private EmbeddedStore(
            EngineConfig config, ReplicatedLog log, InstantSource clock, LongSupplier nanoTime, FlushSchedule flushes) {
        this.config = config;
        this.log = log;
        damageRecord = DamageRecord.open(config.dataDirectory());
        currentReplica = new CurrentReplica(config, this::corrupt, log);
        quorum = new Quorum(clock);
        waiters = new Waiters(config.maxWaitingRequests(), config.maxWaitingBytes(), config.requestDeadline());
        appliedIndex = new AppliedIndex(currentReplica.get().applied().index());
        readBarrierBatcher = new ReadBarrierBatcher(log, appliedIndex, quorum, config.requestDeadline());
        watchHub = new WatchHub(config.historyBytes(), currentReplica::get, health);
        committer = new Committer(currentReplica, health, waiters, flushes, this::failed);
        sweeper = new Sweeper(currentReplica, committer);
        clusterVersion = new ClusterVersion(
                () -> ClusterVersion.ofOtherMembers(log),
                () -> currentReplica.get().mvcc().clusterVersion(),
                this::raiseClusterVersion);
        proposer = new Proposer(config, log, clock, new Proposer.Parts(health, waiters, quorum, clusterVersion));
        quota = new Quota(config.quotaBytes(), currentReplica, proposer, log.self());
        reads = new Reads(
                new Reads.Parts(currentReplica, health, quota, readBarrierBatcher),
                config.requestDeadline(),
                this::corrupt);
        leaseExpiry = new LeaseExpiry(
                nanoTime,
                log.electionTimeout(),
                new LeaseExpiry.Parts(this::leasesNow, this::expire, this::checkpoint));
        AuthTokens tokens = new AuthTokens(nanoTime);
        applier = new Applier(
                currentReplica,
                new Applier.Parts(
                        waiters,
                        committer,
                        watchHub,
                        appliedIndex,
                        health,
                        quorum,
                        leadershipListeners,
                        sweeper,
                        leaseExpiry,
                        tokens,
                        quota,
                        this::damaged));
        var checks = new Leases.QuorumChecks(this::stillLeads, this::readBarrier);
        leases = new Leases(proposer, leaseExpiry, currentReplica, quota, checks, log);
        maintenance = new Maintenance(currentReplica, proposer, log, config);
        spaceMaintenance = new SpaceMaintenance(
                this, log, maintenance, new ReplicaFile(currentReplica, maintenance, this::trouble), nanoTime);
        members = new Members(log, currentReplica, proposer);
        learnerPromoter =
                new LearnerPromoter(log, () -> currentReplica.get().mvcc().members());
        corruptionCheck = new CorruptionCheck(
                log, maintenance, applier::nameOf, () -> currentReplica.get().sizeBytes());
        log.answerWith(query -> switch (MemberQuery.of(query)) {
            case VERSION -> clusterVersion.answer();
            case LEASE_RENEWAL -> ForwardedRenewals.answer(query, leases::renewInMemory);
            case DEFRAGMENTATION -> spaceMaintenance.defragmenter().answer(query);
            case HASH -> corruptionCheck.answer(query);
        });
        accounts = new Accounts(currentReplica, proposer, tokens);
        autoCompactor = new AutoCompactor(
                config.autoCompaction(),
                this::compact,
                () -> currentReplica.get().newest(),
                nanoTime);
        scrubber = new Scrubber(currentReplica, Scrubber.Pauses.DEFAULT);
        leadershipListeners.listen(leaseExpiry::leadership);
        leadershipListeners.listen(autoCompactor::leadership);
        leadershipListeners.listen(learnerPromoter::leadership);
        leadershipListeners.listen(corruptionCheck::leadership);
    }

    /**
     * Opens or creates the state and starts the log, which the store then owns and closes. Does not wait for a leader: until there is
     * one, writes fail with {@link StoreException.NoQuorum}.
     *
     * @throws MemberDamaged if a file is missing or damaged and cannot be derived
     */
    public static EmbeddedStore open(EngineConfig config, ReplicatedLog log, InstantSource clock) {
        return open(config, log, clock, System::nanoTime, new FlushThread());
    }

    /** Opens the store with a custom monotonic clock for leases. */
    public static EmbeddedStore open(
            EngineConfig config, ReplicatedLog log, InstantSource clock, LongSupplier nanoTime) {
        return open(config, log, clock, nanoTime, new FlushThread());
    }

    /** Opens the store with a custom monotonic clock for leases and a custom flush schedule. */
    static EmbeddedStore open(
            EngineConfig config, ReplicatedLog log, InstantSource clock, LongSupplier nanoTime, FlushSchedule flushes) {
        EmbeddedStore store = new EmbeddedStore(config, log, clock, nanoTime, flushes);
        try {
            log.start(store.applier);
        } catch (RuntimeException e) {
            store.close();
            throw store.damage().orElseThrow(() -> e);
        }
        return store;
    }

    private void failed(String reason, Throwable cause) {
        applier.failed(reason, cause);
    }

    private void corrupt(BackendException.Corrupt corruption) {
        damaged(CurrentReplica.damageIn(currentReplica.get().directory(), corruption));
    }

    /**
     * Handles corruption found by a reader, which may hold locks. Only this member is affected, so only it stops. It also closes its
     * Raft log, because it must not lead and its data is unreliable.
     */
    private void damaged(MemberDamaged damage) {
        boolean isFirst = damageRecord.report(damage);
        health.stop(damage.getMessage() + "; rejoin the member or restore a snapshot");
        if (isFirst) {
            Threads.start("damaged-store", () -> {
                applier.failed("the database is damaged", damage);
                damageRecord.save();
                log.close();
            });
        }
    }

    /** The durations of the Raft log's disk syncs. */
    public Histogram logSyncs() {
        return log.syncs();
    }

    /** The durations of the database's disk commits. */
    public Histogram commits() {
        return currentReplica.commits();
    }

    /** The traffic between this member and each peer. */
    public Map<MemberId, PeerTraffic> traffic() {
        return log.traffic();
    }

    /** The number of applies that exceeded etcd's threshold of 100 ms. */
    public long slowApplies() {
        return applier.slowApplies();
    }

    /** The number of this member's proposals that wait for their result. */
    public long pendingProposals() {
        return waiters.count();
    }

    /** The number of this member's proposals that the log did not commit, or whose outcome is unknown. */
    public long failedProposals() {
        return proposer.failures();
    }

    /** See {@link Health#onStop}. */
    public void onStop(Runnable action) {
        health.onStop(action);
    }

    /** Returns true if a file of this member was found to be corrupt. */
    public boolean isDamaged() {
        return damage().isPresent();
    }

    /** The damage that stopped this member, and that also prevents its next start. */
    public Optional<MemberDamaged> damage() {
        return damageRecord.damage();
    }

    @Override
    public Optional<String> trouble() {
        return health.trouble().or(this::troubleOfLog);
    }

    private Optional<String> troubleOfLog() {
        try {
            return log.trouble();
        } catch (LogUnavailable e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    private void raiseClusterVersion(long version) {
        Fence fence = leadershipListeners.fence();
        if (fence != null) {
            proposer.propose(new Command.RaiseClusterVersion(version), fence);
        }
    }

    public List<Lease> leasesNow() {
        return currentReplica.get().leases();
    }

    private void expire(LeaseId lease, long renewals, Fence fence) {
        proposer.propose(new Command.LeaseExpire(lease, renewals), fence);
    }

    /** Returns true if no other member had become the leader when this call started. */
    private boolean stillLeads(Fence fence) {
        readBarrierBatcher.await();
        // the log sees a leader change before this store does
        return log.leadership().isSelf() && fence.equals(leadershipListeners.fence());
    }

    private void checkpoint(LeaseId lease, long remainingSeconds, Fence fence) {
        proposer.propose(new Command.LeaseCheckpoint(lease, remainingSeconds), fence);
    }

    @Override
    public Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency) {
        return answer(reads.read(range.at(), consistency, (at, reader, state) -> reader.range(range, at, state)));
    }

    @Override
    public KeyPage page(KeyRange range, Revision at, KeyPage.Limit limit) {
        return reads.read(
                        at,
                        Consistency.SERIALIZABLE,
                        (revision, reader, state) -> reader.page(range, revision, limit, state))
                .result();
    }

    @Override
    public boolean isCurrent(Key key, Revision modified) {
        health.rejectReadsIfStopped();
        quota.rejectWhenCorrupt();
        Replica replica = currentReplica.get();
        return replica.reader().isModifiedAt(key, modified, replica.newest());
    }

    private static <A extends OperationResult> Revisioned<A> answer(Reads.Read<A> read) {
        return new Revisioned<>(read.newest(), read.result());
    }

    @Override
    public Revisioned<OperationResult.OfTxn> txn(Operation.Txn txn, @Nullable Fence fence) {
        return transact(txn, fence, AuthCheck.ANYONE);
    }

    /** Runs a transaction only if users and roles have not changed since the caller was authorized. */
    public Revisioned<OperationResult.OfTxn> txn(Operation.Txn txn, AuthCheck authCheck) {
        return transact(txn, null, authCheck);
    }

    /** Runs a transaction that has no writes. */
    public Revisioned<OperationResult.OfTxn> read(Operation.Txn txn, Consistency consistency) {
        return answer(reads.read(Revision.ZERO, consistency, (at, reader, state) -> reader.txn(txn, at, state)));
    }

    private Revisioned<OperationResult.OfTxn> transact(Operation.Txn txn, @Nullable Fence fence, AuthCheck authCheck) {
        if (fence == null && TxnWrites.areNone(txn)) {
            return read(txn, Consistency.LINEARIZABLE);
        }
        if (txn.puts()) {
            quota.rejectWhenFull();
        }
        TxnRules rules = rulesFor(txn);
        return new ValueCopyLimit(this, config.maxRequestBytes())
                .run(
                        txn,
                        bounded ->
                                answered(proposer.propose(authCheck.of(new Command.Transact(bounded, rules)), fence)));
    }

    /** Names etcd's rules in an entry only where they make a difference, so that other entries keep their shorter format. */
    private static TxnRules rulesFor(Operation.Txn txn) {
        boolean isDifferent = TxnRules.FIRST.violation(txn).isPresent()
                && TxnRules.ETCD.violation(txn).isEmpty();
        return isDifferent ? TxnRules.ETCD : TxnRules.FIRST;
    }

    private static Revisioned<OperationResult.OfTxn> answered(Applied applied) {
        if (applied.outcome() instanceof Outcome.Transacted transacted) {
            return new Revisioned<>(applied.revision(), transacted.answer());
        }
        if (applied.outcome() instanceof Outcome.ResponseTooLarge) {
            throw new StoreException.ResponseTooLarge(
                    "the transaction was applied at revision %s, but its response is larger than %d MiB"
                            .formatted(applied.revision(), ReadBudget.MAX_BYTES >> 20));
        }
        throw new IllegalStateException("unexpected result of a transaction: " + applied.outcome());
    }

    @Override
    public void compact(Revision revision) {
        compact(revision, AuthCheck.ANYONE);
    }

    /** Compacts only if users and roles have not changed since the caller was authorized. */
    public void compact(Revision revision, AuthCheck authCheck) {
        proposer.propose(authCheck.of(new Command.Compact(revision)), null);
    }

    /** Like {@link #compact(Revision, AuthCheck)}, but waits until the compacted history is deleted from disk or the deadline passes. */
    public void compactPhysically(Revision revision, AuthCheck authCheck) {
        compact(revision, authCheck);
        sweeper.awaitIdle(config.requestDeadline());
    }

    AutoCompactor autoCompactor() {
        return autoCompactor;
    }

    /**
     * Runs the corruption check now; this member must be the leader. Raises the alarm for the members that differ and returns them: all
     * members if no majority agrees.
     */
    public List<MemberId> checkHistories() {
        return corruptionCheck.check();
    }

    /** The reason why this member stopped serving; empty while it serves. */
    public Optional<String> stopReason() {
        return health.stopReason();
    }

    public Leases leases() {
        return leases;
    }

    public ClusterVersion clusterVersion() {
        return clusterVersion;
    }

    public Maintenance maintenance() {
        return maintenance;
    }

    public SpaceMaintenance spaceMaintenance() {
        return spaceMaintenance;
    }

    public Members members() {
        return members;
    }

    public Accounts accounts() {
        return accounts;
    }

    /**
     * Returns a point-in-time view of the whole state, to be copied while writes continue.
     *
     * @throws StoreException.Busy if too many reads are in progress
     */
    public StateSnapshot freeze() {
        currentReplica.hold(config.requestDeadline());
        try {
            return frozen();
        } catch (RuntimeException e) {
            currentReplica.release();
            throw e;
        }
    }

    private StateSnapshot frozen() {
        long deadline = System.nanoTime() + config.requestDeadline().toNanos();
        while (true) {
            health.rejectReadsIfStopped();
            Replica replica = currentReplica.get();
            List<ClusterMember> known = members.all();
            long sizeInUseBytes = replica.sizeInUseBytes();
            try {
                return new StateSnapshot(
                        replica.fileView(config.requestDeadline()),
                        known,
                        currentReplica.scratch(),
                        sizeInUseBytes,
                        currentReplica::release);
            } catch (BackendException.TooManyViews e) {
                throw new StoreException.Busy();
            } catch (BackendException.Closed e) {
                if (System.nanoTime() > deadline) {
                    throw new StoreException.TimedOut("reading the whole database", config.requestDeadline());
                }
            } catch (BackendException.NoSpace e) {
                throw new StoreException.DiskFull(String.valueOf(e.getMessage()));
            }
        }
    }

    @Override
    public WatchStream watch(WatchRequest request) {
        rejectUnwatchable(request);
        return new SingleWatch(watchHub, request);
    }

    /** Creates a group of watches that one thread reads. */
    public <T> WatchGroup<T> watches() {
        return new WatchGroup<>(watchHub, this::rejectUnwatchable);
    }

    private void rejectUnwatchable(WatchRequest request) {
        health.rejectReadsIfStopped();
        Revision compacted = currentReplica.get().compacted();
        if (!request.start().equals(Revision.ZERO) && request.start().isBefore(compacted)) {
            throw new StoreException.Compacted(compacted);
        }
    }

    @Override
    public void flush() {
        committer.flush();
    }

    @Override
    public Revision readBarrier() {
        health.rejectReadsIfStopped();
        readBarrierBatcher.await();
        return currentReplica.get().newest();
    }

    @Override
    public Revision readBarrier(Duration timeout) {
        health.rejectReadsIfStopped();
        readBarrierBatcher.await(timeout, () -> leaderlessSince().isPresent());
        return currentReplica.get().newest();
    }

    /** Returns the newest revision of this replica. */
    public Revision revision() {
        return currentReplica.get().newest();
    }

    /** The current leader, as known to this member. */
    public Leadership leadership() {
        return log.leadership();
    }

    @Override
    public StoreStatus status() {
        Replica replica = currentReplica.get();
        return new StoreStatus(
                replica.newest(), replica.compacted(), quorum.lostAt().orElse(null), quorum.lastContact());
    }

    /** Like {@link #status()}, with the fields that only an embedded store has. */
    public MemberStatus memberStatus() {
        Replica replica = currentReplica.get();
        try {
            return new MemberStatus(
                    status(), log.leadership(), appliedIndex.now(), replica.sizeBytes(), replica.sizeInUseBytes());
        } catch (BackendException e) {
            throw new StoreException.Stopped(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Optional<Instant> leaderlessSince() {
        return log.leadership().leader() == null ? quorum.lostAt() : Optional.empty();
    }

    @Override
    public void onLeadership(LeadershipListener listener) {
        leadershipListeners.listen(listener);
    }

    /** Transfers leadership, if this member is the leader and there is another member. Call it before stopping. */
    public void handOverLeadership() {
        log.handOverLeadership();
    }

    /**
     * Disaster recovery: makes this member the only member of a new cluster, without a quorum. The others must rejoin. The store must
     * not be serving clients, and must be closed and reopened afterwards.
     *
     * @throws io.kvorum.raft.LogUnavailable if the deadline passes
     */
    public void resetToSelf(long newClusterId, Duration deadline) {
        learnerPromoter.close();
        log.resetToSelf(newClusterId, deadline);
        readBarrier();
        members.forgetOthers();
    }

    /** Stops accepting requests, closes the log, flushes the applied changes and closes the file, in that order. */
    @Override
    public void close() {
        spaceMaintenance.close();
        health.stop("it is closed");
        leaseExpiry.close();
        autoCompactor.close();
        learnerPromoter.close();
        corruptionCheck.close();
        clusterVersion.close();
        scrubber.close();
        waiters.loseAll("the store is closed");
        appliedIndex.stop();
        watchHub.stop();
        log.close();
        leadershipListeners.close();
        sweeper.close();
        committer.close();
        damageRecord.save();
        currentReplica.close();
    }
}
