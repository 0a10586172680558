package io.kvorum.engine;

import io.kvorum.backend.BackendException;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Answer;
import io.kvorum.mvcc.Applied;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.KeyPage;
import io.kvorum.mvcc.Lease;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.Outcome;
import io.kvorum.mvcc.ReadBudget;
import io.kvorum.mvcc.TxnRules;
import io.kvorum.raft.Durations;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.PeerTraffic;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.Answered;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.LeadershipListeners;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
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
    private final ReadRounds readRounds;
    private final WatchHub hub;
    private final Committer committer;
    private final Sweeper sweeper;
    private final Applier applier;
    private final Proposer proposer;
    private final Quota quota;
    private final Reads reads;
    private final LeaseClock leaseClock;
    private final AutoCompactor autoCompactor;
    private final Leases leases;
    private final Upkeep upkeep;
    private final Members members;
    private final LearnerPromoter learnerPromoter;
    private final HistoryCheck historyCheck;
    private final ClusterVersion clusterVersion;
    private final Accounts accounts;
    private final Scrubber scrubber;
    private final AtomicBoolean isDamaged = new AtomicBoolean();

    private EmbeddedStore(
            EngineConfig config, ReplicatedLog log, InstantSource clock, LongSupplier nanoTime, FlushSchedule flushes) {
        this.config = config;
        this.log = log;
        currentReplica = new CurrentReplica(config, this::damaged);
        quorum = new Quorum(clock);
        waiters = new Waiters(config.maxWaitingRequests(), config.maxWaitingBytes(), config.requestDeadline());
        appliedIndex = new AppliedIndex(currentReplica.get().applied().index());
        readRounds = new ReadRounds(log, appliedIndex, quorum, config.requestDeadline());
        hub = new WatchHub(config.historyBytes(), currentReplica::get, health);
        committer = new Committer(currentReplica, health, waiters, flushes, this::failed);
        sweeper = new Sweeper(currentReplica, committer);
        clusterVersion = new ClusterVersion(
                () -> ClusterVersion.ofOtherMembers(log),
                () -> currentReplica.get().mvcc().clusterVersion(),
                this::raiseClusterVersion);
        proposer = new Proposer(config, log, clock, new Proposer.Parts(health, waiters, quorum, clusterVersion));
        quota = new Quota(config.quotaBytes(), currentReplica, proposer, log.self());
        reads = new Reads(
                new Reads.Parts(currentReplica, health, quota, readRounds), config.requestDeadline(), this::damaged);
        leaseClock = new LeaseClock(
                nanoTime, log.electionTimeout(), new LeaseClock.Parts(this::leasesNow, this::expire, this::checkpoint));
        AuthTokens tokens = new AuthTokens(nanoTime);
        applier = new Applier(
                currentReplica,
                new Applier.Parts(
                        waiters,
                        committer,
                        hub,
                        appliedIndex,
                        health,
                        quorum,
                        leadershipListeners,
                        sweeper,
                        leaseClock,
                        tokens,
                        quota));
        leases = new Leases(proposer, leaseClock, currentReplica, quota, this::stillLeads, log);
        upkeep = new Upkeep(currentReplica, proposer, log, config);
        members = new Members(log, currentReplica, proposer);
        learnerPromoter =
                new LearnerPromoter(log, () -> currentReplica.get().mvcc().members());
        historyCheck = new HistoryCheck(log, upkeep);
        log.answerWith(question -> ClusterVersion.answer(question)
                .or(() -> ForwardedRenewals.answer(question, leases::renewInMemory))
                .orElseGet(() -> historyCheck.answer(question)));
        accounts = new Accounts(currentReplica, proposer, tokens);
        autoCompactor = new AutoCompactor(
                config.autoCompaction(),
                this::compact,
                () -> currentReplica.get().newest(),
                nanoTime);
        scrubber = new Scrubber(currentReplica, Scrubber.Pauses.DEFAULT);
        leadershipListeners.listen(leaseClock::leadership);
        leadershipListeners.listen(autoCompactor::leadership);
        leadershipListeners.listen(learnerPromoter::leadership);
        leadershipListeners.listen(historyCheck::leadership);
    }

    /**
     * Opens the state, or makes a new one, and starts the log on it. The store owns the log from here on and closes it.
     * Returns at once: while there is no leader yet, writes are refused with {@link StoreException.NoQuorum}.
     */
    public static EmbeddedStore open(EngineConfig config, ReplicatedLog log, InstantSource clock) {
        return open(config, log, clock, System::nanoTime, new FlushThread());
    }

    /** With a clock of the caller's for leases, which only ever goes forward. */
    static EmbeddedStore open(EngineConfig config, ReplicatedLog log, InstantSource clock, LongSupplier nanoTime) {
        return open(config, log, clock, nanoTime, new FlushThread());
    }

    /** With a clock of the caller's for leases, which only ever goes forward, and its own time to write to the file. */
    static EmbeddedStore open(
            EngineConfig config, ReplicatedLog log, InstantSource clock, LongSupplier nanoTime, FlushSchedule flushes) {
        EmbeddedStore store = new EmbeddedStore(config, log, clock, nanoTime, flushes);
        try {
            log.start(store.applier);
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
        return store;
    }

    private void failed(String reason, Throwable cause) {
        applier.failed(reason, cause);
    }

    /**
     * Told by whoever read what is not what was written, maybe with locks held. This member alone is wrong, so it alone
     * stops, and gives up its place in the log too: it must not lead, and nobody can rely on what it would keep.
     */
    private void damaged(BackendException.Corrupt damage) {
        health.stop(String.valueOf(damage.getMessage()));
        if (isDamaged.compareAndSet(false, true)) {
            Thread.ofVirtual().name("damaged-store").start(() -> {
                applier.failed("the database is damaged", damage);
                log.close();
            });
        }
    }

    /** How long the log's disk took for entries. */
    public Durations logSyncs() {
        return log.syncs();
    }

    /** How long the database's disk took for what was applied. */
    public Durations commits() {
        return currentReplica.commits();
    }

    /** What this member and each other one sent each other. */
    public Map<MemberId, PeerTraffic> traffic() {
        return log.traffic();
    }

    /** How often applying entries took longer than etcd's 100 ms. */
    public long slowApplies() {
        return applier.slowApplies();
    }

    /** Whether this member's own file turned out to be damaged. */
    public boolean isDamaged() {
        return isDamaged.get();
    }

    /** What hampers this member and an operator has to mend, such as a full disk; empty while all is well. */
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

    List<Lease> leasesNow() {
        return currentReplica.get().leases();
    }

    private void expire(LeaseId lease, long renewals, Fence fence) {
        proposer.propose(new Command.LeaseExpire(lease, renewals), fence);
    }

    /** Nobody else began to lead before this was asked. */
    private boolean stillLeads(Fence fence) {
        readRounds.await();
        // the log knows before this store has heard that another leads
        return log.leadership().isSelf() && fence.equals(leadershipListeners.fence());
    }

    private void checkpoint(LeaseId lease, long remainingSeconds, Fence fence) {
        proposer.propose(new Command.LeaseCheckpoint(lease, remainingSeconds), fence);
    }

    @Override
    public Answered<Answer.OfRange> range(Operation.Range range, Consistency consistency) {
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
        health.refuseReadsIfStopped();
        quota.refuseWhenCorrupt();
        Replica replica = currentReplica.get();
        return replica.reader().isModifiedAt(key, modified, replica.newest());
    }

    private static <A extends Answer> Answered<A> answer(Reads.Read<A> read) {
        return new Answered<>(read.newest(), read.result());
    }

    @Override
    public Answered<Answer.OfTxn> txn(Operation.Txn txn, @Nullable Fence fence) {
        return transact(txn, fence, Allowance.ANYONE);
    }

    /** Runs a transaction that the caller is allowed only as long as users and roles stay as they are. */
    public Answered<Answer.OfTxn> txn(Operation.Txn txn, Allowance allowance) {
        return transact(txn, null, allowance);
    }

    private Answered<Answer.OfTxn> transact(Operation.Txn txn, @Nullable Fence fence, Allowance allowance) {
        if (fence == null && Writes.areNone(txn)) {
            return answer(reads.read(
                    Revision.ZERO, Consistency.LINEARIZABLE, (at, reader, state) -> reader.txn(txn, at, state)));
        }
        if (txn.puts()) {
            quota.refuseWhenFull();
        }
        TxnRules rules = rulesFor(txn);
        return new ValueCopyLimit(this, config.maxRequestBytes())
                .run(
                        txn,
                        bounded ->
                                answered(proposer.propose(allowance.of(new Command.Transact(bounded, rules)), fence)));
    }

    /** etcd's own where they make a difference: members of the first release do not know them. */
    private TxnRules rulesFor(Operation.Txn txn) {
        boolean isDifferent = TxnRules.FIRST.violation(txn).isPresent()
                && TxnRules.ETCD.violation(txn).isEmpty();
        return isDifferent && clusterVersion.isSupportedByAll(ClusterVersion.ETCD_TXN_RULES)
                ? TxnRules.ETCD
                : TxnRules.FIRST;
    }

    private static Answered<Answer.OfTxn> answered(Applied applied) {
        if (applied.outcome() instanceof Outcome.Transacted transacted) {
            return new Answered<>(applied.revision(), transacted.answer());
        }
        if (applied.outcome() instanceof Outcome.ResponseTooLarge) {
            throw new StoreException.ResponseTooLarge(
                    "the transaction was applied at revision %s, but its response is larger than %d MiB"
                            .formatted(applied.revision(), ReadBudget.MAX_BYTES >> 20));
        }
        throw new IllegalStateException("unexpected result of a transaction: " + applied.outcome());
    }

    /**
     * A write whose caller has no thread to wait with: it does not block. The answer, or the {@link StoreException}, comes in
     * a thread of the log, which must not be held up.
     *
     * @return empty when it could not be done without waiting; {@link #txn} can
     * @throws StoreException when it is refused at once
     */
    public Optional<CompletableFuture<Answered<Answer.OfTxn>>> putWithoutWaiting(Operation.Put put) {
        if (quota.isFull()) {
            return Optional.empty();
        }
        Operation.Txn txn = new Operation.Txn(List.of(), List.of(put), List.of());
        return Optional.of(
                proposer.proposeWithoutWaiting(new Command.Transact(txn)).thenApply(EmbeddedStore::answered));
    }

    @Override
    public void compact(Revision revision) {
        compact(revision, Allowance.ANYONE);
    }

    /** Compacts for a caller that is allowed to only as long as users and roles stay as they are. */
    public void compact(Revision revision, Allowance allowance) {
        proposer.propose(allowance.of(new Command.Compact(revision)), null);
    }

    /** As {@link #compact}, and returns when the compacted history is gone from the disk too, or after the deadline. */
    public void compactPhysically(Revision revision) {
        compactPhysically(revision, Allowance.ANYONE);
    }

    /** As {@link #compactPhysically(Revision)}, with an allowance as for {@link #compact(Revision, Allowance)}. */
    public void compactPhysically(Revision revision, Allowance allowance) {
        compact(revision, allowance);
        sweeper.awaitIdle(config.requestDeadline());
    }

    AutoCompactor autoCompactor() {
        return autoCompactor;
    }

    /**
     * Compares the members' histories now; this member must lead. The alarm is then on for those that differ, which are
     * returned: all of them where no majority agrees.
     */
    public List<MemberId> checkHistories() {
        return historyCheck.check();
    }

    /** Why this member serves nothing any more; empty while it serves. */
    public Optional<String> stopReason() {
        return health.stopReason();
    }

    public Leases leases() {
        return leases;
    }

    public ClusterVersion clusterVersion() {
        return clusterVersion;
    }

    public Upkeep upkeep() {
        return upkeep;
    }

    public Members members() {
        return members;
    }

    public Accounts accounts() {
        return accounts;
    }

    /**
     * The whole state as it stands now, to be copied somewhere while writes go on.
     *
     * @throws StoreException.Busy when too much is being read already
     */
    public FrozenState freeze() {
        currentReplica.hold(config.requestDeadline());
        try {
            return frozen();
        } catch (RuntimeException e) {
            currentReplica.release();
            throw e;
        }
    }

    private FrozenState frozen() {
        long deadline = System.nanoTime() + config.requestDeadline().toNanos();
        while (true) {
            health.refuseReadsIfStopped();
            Replica replica = currentReplica.get();
            List<ClusterMember> known = members.all();
            long sizeInUseBytes = replica.sizeInUseBytes();
            try {
                return new FrozenState(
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
        refuseUnwatchable(request);
        return new LoneWatch(hub, request);
    }

    /** For watches that one thread reads in turn. */
    public <T> WatchGroup<T> watches() {
        return new WatchGroup<>(hub, this::refuseUnwatchable);
    }

    private void refuseUnwatchable(WatchRequest request) {
        health.refuseReadsIfStopped();
        Revision compacted = currentReplica.get().compacted();
        if (!request.start().equals(Revision.ZERO) && request.start().isBefore(compacted)) {
            throw new StoreException.Compacted(compacted);
        }
    }

    @Override
    public Revision readBarrier() {
        health.refuseReadsIfStopped();
        readRounds.await();
        return currentReplica.get().newest();
    }

    @Override
    public Revision readBarrier(Duration patience) {
        health.refuseReadsIfStopped();
        readRounds.await(patience, () -> leaderlessSince().isPresent());
        return currentReplica.get().newest();
    }

    /** The newest revision this replica has. */
    public Revision revision() {
        return currentReplica.get().newest();
    }

    /** Who leads, as this member knows. */
    public Leadership leadership() {
        return log.leadership();
    }

    @Override
    public StoreStatus status() {
        Replica replica = currentReplica.get();
        return new StoreStatus(
                replica.newest(), replica.compacted(), quorum.lostAt().orElse(null), quorum.lastContact());
    }

    /** As {@link #status()}, with what only an embedded store has. */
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

    /** Lets another member lead, if this one does and there is another; to be called when this one is about to stop. */
    public void handOverLeadership() {
        log.handOverLeadership();
    }

    /**
     * Disaster recovery: makes this member the only one, whatever the others say, and of another cluster, and forgets them,
     * so that they must join anew. For a store that serves nobody; it is to be closed and opened again afterwards.
     *
     * @throws io.kvorum.raft.LogUnavailable when that takes longer than the deadline
     */
    public void resetToSelf(long newClusterId, Duration deadline) {
        learnerPromoter.close();
        log.resetToSelf(newClusterId, deadline);
        readBarrier();
        members.forgetOthers();
    }

    /** First nothing new comes in, then the log ends, then what is applied is written and the file is closed. */
    @Override
    public void close() {
        health.stop("it is closed");
        leaseClock.close();
        autoCompactor.close();
        learnerPromoter.close();
        historyCheck.close();
        clusterVersion.close();
        scrubber.close();
        waiters.loseAll("the store is closed");
        appliedIndex.stop();
        hub.stop();
        log.close();
        leadershipListeners.close();
        sweeper.close();
        committer.close();
        currentReplica.close();
    }
}
