package io.kvorum.jraft;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import io.kvorum.jraft.MemberState.Closed;
import io.kvorum.jraft.MemberState.Failed;
import io.kvorum.jraft.MemberState.Removed;
import io.kvorum.jraft.MemberState.Running;
import io.kvorum.jraft.MemberState.Starting;
import io.kvorum.jraft.membership.AvailabilityLog;
import io.kvorum.jraft.membership.InstanceConfirmation;
import io.kvorum.jraft.membership.MemberChanges;
import io.kvorum.jraft.membership.Membership;
import io.kvorum.jraft.membership.PeerDiscovery;
import io.kvorum.jraft.membership.RunningJoin;
import io.kvorum.jraft.storage.DiskSpaceGuard;
import io.kvorum.jraft.storage.LogFiles;
import io.kvorum.jraft.storage.LogRetention;
import io.kvorum.jraft.storage.LogUnusable;
import io.kvorum.jraft.storage.MemberFiles;
import io.kvorum.jraft.storage.MemberServices;
import io.kvorum.jraft.storage.MembershipHistory;
import io.kvorum.jraft.storage.SnapshotDirectory;
import io.kvorum.jraft.storage.VoteFile;
import io.kvorum.jraft.time.Deadline;
import io.kvorum.jraft.time.GcPauses;
import io.kvorum.jraft.time.TwoThreadTimers;
import io.kvorum.jraft.transfer.IncomingState;
import io.kvorum.jraft.transfer.OutgoingState;
import io.kvorum.jraft.wire.AddressBook;
import io.kvorum.jraft.wire.FollowerReport;
import io.kvorum.jraft.wire.MemberInstances;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.jraft.wire.PeerNetwork;
import io.kvorum.jraft.wire.PeerServer;
import io.kvorum.jraft.wire.StoredClusterId;
import io.kvorum.jraft.wire.proto.ForwardRequest;
import io.kvorum.jraft.wire.proto.Greeting;
import io.kvorum.jraft.wire.proto.MachineRequest;
import io.kvorum.jraft.wire.proto.MembersRequest;
import io.kvorum.jraft.wire.proto.ProgressRequest;
import io.kvorum.jraft.wire.proto.ProgressResponse;
import io.kvorum.model.Bytes;
import io.kvorum.model.metrics.Histogram;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.MemberRemoved;
import io.kvorum.raft.PeerTraffic;
import io.kvorum.raft.StateMachine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A started member: JRaft's node and the components around it. Thread-safe. An event that fits none of these transitions of its
 * {@link MemberState} is ignored:
 *
 * <pre>
 *   Starting          -> Running   JRaft's node is initialized
 *   Starting, Running -> Failed    the log storage or the state machine fails
 *   Running, Failed   -> Removed   the log or a peer reports that this member was removed
 *   any other state   -> Closed    the member is closed, or its start fails
 * </pre>
 */
final class RunningMember implements StateMachineDriver.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(RunningMember.class);
    private static final Duration STOP_DEADLINE = Duration.ofSeconds(5);

    private final JRaftLogConfig config;
    private final MembershipHistory memberships = new MembershipHistory();
    private final StateMachineDriver applier;
    private final PeerNetwork network;
    private final PeerServer server;
    private final LogFiles files;
    private final DiskSpaceGuard space;
    private final ScheduledExecutorService timers;
    private final PeerId name;
    private final MemberNode node;
    private final CommitNotifier commits;
    private final AddressBook addresses;
    private final StoredClusterId cluster;
    private final PeerDiscovery peerDiscovery;
    private final StateMachineQueries questions;
    private final ReadBarriers barriers;
    private final LogRetention retention;
    private final SnapshotDirectory.Transfers transfers;
    private final MemberOptions options;
    private final PeerClient client;
    private final Proposals proposals;
    private final Membership membership;
    private final MemberChanges changes;
    private final AvailabilityLog availabilityLog;
    private final InstanceConfirmation confirmation;
    private final AtomicReference<MemberState> state = new AtomicReference<>(new Starting());
    private final LeadershipTransfer leadershipTransfer;
    private final AtomicBoolean isTakingSnapshot = new AtomicBoolean();
    private volatile Leadership leadership = new Leadership(0, null, false);
    /** JRaft's name for the leader that this member follows; null if it follows none. */
    private volatile @Nullable PeerId leader;

    private RunningMember(
            JRaftLogConfig config,
            MemberFiles stored,
            StateMachine machine,
            UnaryOperator<Bytes> answering,
            PeerId addedAs,
            MemberInstances instances)
            throws IOException {
        this.config = config;
        this.questions = new StateMachineQueries(answering);
        this.timers = ((TwoThreadTimers) JRaftUtils.raftTimerFactory()).threads();
        this.applier = new StateMachineDriver(config.self(), machine, config.limits(), memberships, this);
        stored.prepare();
        this.space = new DiskSpaceGuard(config.directory(), this::noSpace);
        space.keepReserve();
        this.retention = new LogRetention(config.snapshotEntries(), this::followers, space::usable);
        this.files = new LogFiles(
                config.directory().resolve("log"), memberships, this::membersSeen, this::failed, space, timers);
        files.open(stored.log());
        this.addresses = new AddressBook(config.directory().resolve("addresses"), config.self(), config.advertised());
        this.cluster =
                new StoredClusterId(config.directory().resolve("cluster"), config.clusterId(), config.initialMembers());
        this.network =
                new PeerNetwork(config.self(), config.bind(), config.security(), timers, addresses, cluster, instances);
        this.server = new PeerServer(network);
        stored.snapshot().ifPresent(this::noteMembers);
        this.name = ownName(addedAs);
        this.transfers = new SnapshotDirectory.Transfers(
                name.getEndpoint(),
                new OutgoingState(config.directory().resolve("outgoing"), machine, timers),
                new IncomingState(config.directory().resolve("incoming"), space::awaitSpaceForState, timers));
        retention.postponeWhile(transfers.outgoing()::hasCopy);
        this.options = new MemberOptions(config, network);
        var vote = new VoteFile(options.getRaftMetaUri(), space);
        options.setServiceFactory(new MemberServices(files, vote, transfers, space));
        this.node = new MemberNode(PeerRpcFactory.GROUP, name, vote::getTerm);
        this.leadershipTransfer = new LeadershipTransfer(node, timers);
        this.peerDiscovery = new PeerDiscovery(
                node,
                PeerName.member(name, false),
                addresses,
                memberships,
                this::appliedIndex,
                () -> leader,
                network.workers(),
                machine::nameOf,
                this::removed);
        this.barriers = new ReadBarriers(
                node, () -> applier.applied().index(), () -> state.get() instanceof Removed, this::noQuorum);
        this.commits =
                new CommitNotifier(node, name, files, () -> leadership, this::newestMembers, network.workers(), timers);
        this.client = options.client();
        this.proposals = new Proposals(
                config.limits(),
                node,
                name.toString(),
                client,
                () -> leader,
                network.workers(),
                timers,
                space,
                new UndecidedEntries(barriers::await));
        this.membership = new Membership(node, client, name.toString(), this::newestMembers);
        this.changes = new MemberChanges(node, name.toString(), membership, client, () -> leader, peerDiscovery::greet);
        this.availabilityLog = new AvailabilityLog(machine::nameOf, client::connectFailure, System::nanoTime);
        this.confirmation = new InstanceConfirmation(
                name, network, this::newestMembers, config.timings().election());
    }

    static RunningMember start(
            JRaftLogConfig config,
            MemberFiles stored,
            StateMachine machine,
            UnaryOperator<Bytes> answering,
            PeerId addedAs,
            MemberInstances instances) {
        try {
            var member = new RunningMember(config, stored, machine, answering, addedAs, instances);
            member.run();
            stored.recordStart(member.clusterId());
            return member;
        } catch (IOException e) {
            throw new LogUnusable(
                    "could not open the Raft log in %s: %s".formatted(config.directory(), e.getMessage()), e);
        }
    }

    /**
     * Returns this member's peer ID as it appears in the Raft configuration. The ID contains an address, and the only member of a
     * cluster must still find itself in the configuration after its address has changed.
     */
    private PeerId ownName(PeerId addedAs) {
        PeerId known = PeerName.find(config.self(), newestMembers()).orElse(addedAs);
        if (!known.equals(PeerName.of(config.self(), config.advertised()))) {
            LOG.atInfo()
                    .addKeyValue("member", config.self())
                    .addKeyValue("known-as", known.getEndpoint())
                    .addKeyValue("advertised", config.advertised())
                    .log("this member's address changed; notifying the other members");
        }
        return known;
    }

    private void noteMembers(SnapshotMeta meta) {
        retention.marked(meta.getLastIncludedIndex(), 0);
        if (memberships.at(meta.getLastIncludedIndex()).isEmpty()) {
            applier.noteMembers(meta);
        }
    }

    private void run() {
        options.setFsm(applier);
        RaftRpcServerFactory.addRaftRequestProcessors(server, network.workers(), network.workers());
        server.serve(
                ForwardRequest.class,
                Runnable::run,
                (request, reply) -> proposals().takeForwarded(request, reply::accept));
        server.serve(ProgressRequest.class, network.workers(), (_, reply) -> reply.accept(progress()));
        server.serve(
                MembersRequest.class,
                network.workers(),
                (request, reply) -> changes().takeHandedOn(request, reply));
        server.serve(MachineRequest.class, network.workers(), questions::answer);
        server.serve(
                Greeting.class, network.workers(), (greeting, reply) -> reply.accept(peerDiscovery.answer(greeting)));
        server.whenAsked(commits::asked);
        confirmation.watch(server, client);
        server.limitBacklog(() -> applier.applied().index());
        NodeManager.getInstance().addAddress(name.getEndpoint());
        // Starts the listener in parallel with the JRaft node, because both mostly load classes. Until the node runs,
        // peers get an error response.
        var listening = ListenerStart.of(server, config.bind());
        try {
            if (!node.init(options)) {
                throw new LogUnusable("could not start the Raft log in %s: %s".formatted(config.directory(), whyNot()));
            }
            options.allowFor(GcPauses.ofThisProcess());
            commits.startWith(client);
            become(new Running());
            peerDiscovery.startWith(client, this::afterProbe);
            listening.await();
            confirmation.startIfNeeded();
        } catch (RuntimeException e) {
            become(new Closed());
            space.close();
            peerDiscovery.stop();
            stopNode();
            throw e;
        }
        showMembers();
    }

    /** Returns false, and keeps the current state, if there is no such transition. */
    private boolean become(MemberState next) {
        return state.getAndUpdate(now -> now.canBecome(next) ? next : now).canBecome(next);
    }

    private String whyNot() {
        return state.get() instanceof Failed(String reason) ? reason : "see the preceding log messages for the reason";
    }

    private void afterProbe() {
        if (state.get() instanceof Running) {
            node.ensureElectionTimer();
            availabilityLog.update(members(), peerDiscovery.hasLeader());
        }
    }

    private ProgressResponse progress() {
        return ProgressResponse.newBuilder()
                .setTerm(leadership.term())
                .setLastIndex(lastIndex())
                .setAppliedIndex(applier.applied().index())
                .build();
    }

    Proposals proposals() {
        return afterStart(proposals);
    }

    Membership membership() {
        return afterStart(membership);
    }

    MemberChanges changes() {
        return afterStart(changes);
    }

    private <T> T afterStart(T component) {
        if (state.get() instanceof Starting) {
            throw new LogUnavailable("this member's Raft log is starting");
        }
        return component;
    }

    /**
     * Returns the leadership that was last reported to the state machine. If this member has lost leadership but the loss is not
     * reported yet, the result names no leader.
     */
    Leadership leadership() {
        Leadership told = leadership;
        return told.isSelf() && !node.isLeader(false) ? new Leadership(told.term(), null, false) : told;
    }

    void requireLead() {
        Leadership now = leadership;
        if (!now.isSelf()) {
            throw new LogUnavailable(
                    now.leader() == null
                            ? "there is no leader, so the membership cannot change; check that a majority of the members is running"
                            : "the leader is member %s, not this member".formatted(now.leader()));
        }
    }

    // Members

    /** After a restart, JRaft's applied index stays at the last snapshot until there is a quorum, but the state machine is ahead. */
    List<Member> members() {
        long applied = Math.max(appliedIndex(), applier.applied().index());
        return memberships.at(applied).orElseGet(config::initialMembers).stream()
                .map(this::whereItIs)
                .toList();
    }

    /** Returns JRaft's applied index, or the state machine's after JRaft has stopped or failed and no longer reports one. */
    private long appliedIndex() {
        try {
            return node.getLastAppliedLogIndex();
        } catch (IllegalStateException _) {
            return applier.applied().index();
        }
    }

    private long lastIndex() {
        try {
            return node.getLastLogIndex();
        } catch (IllegalStateException e) {
            throw new LogUnavailable("this member's Raft log has stopped: " + e.getMessage(), e);
        }
    }

    private Member whereItIs(Member member) {
        return new Member(member.id(), addresses.current(member.id(), member.peerAddress()), member.isLearner());
    }

    void learnAddress(MemberId member, InetSocketAddress address) {
        peerDiscovery.learn(member, address);
    }

    RunningJoin join() {
        return new RunningJoin(peerDiscovery, transfers.incoming(), this::appliedIndex, applier::isBusy);
    }

    long clusterId() {
        return cluster.id();
    }

    Histogram syncs() {
        return files.syncs();
    }

    Map<MemberId, PeerTraffic> traffic() {
        return network.traffic();
    }

    Optional<String> trouble() {
        return space.trouble();
    }

    /** Handles this member's removal, reported by a peer or by the log. All further calls fail with an error that reports the removal. */
    private void removed() {
        var reason = new MemberRemoved(config.self());
        if (!become(new Removed("it is no longer a member: " + reason.getMessage()))) {
            return;
        }
        MemberFiles.recordRemoval(config.directory());
        peerDiscovery.stop();
        proposals.stop(String.valueOf(reason.getMessage()));
        applier.fail("it is no longer a member", reason);
        Threads.start("removed-member", () -> node.shutdown());
    }

    private List<Member> newestMembers() {
        return memberships.latest().orElseGet(config::initialMembers);
    }

    /** Waits until a membership change is applied on this member, which happens after it is committed. */
    void awaitMembers(Deadline deadline, Predicate<List<Member>> changed) {
        while (!changed.test(members())) {
            deadline.pause("apply the membership change");
        }
        showMembers();
    }

    /** Reports the members to the state machine. Checks again soon if a membership change is not applied yet. */
    void showMembers() {
        if (state.get() instanceof Closed) {
            return;
        }
        List<Member> shown = applier.showMembers(appliedIndex());
        peerDiscovery.checkStanding();
        if (!shown.equals(newestMembers())) {
            timers.schedule(this::showMembers, 50, TimeUnit.MILLISECONDS);
        }
    }

    // Reads

    long readBarrier(Deadline deadline) {
        return barriers.await(deadline);
    }

    private LogUnavailable noQuorum(String detail) {
        return new LogUnavailable(
                switch (Objects.requireNonNull(state.get())) {
                    case Failed(String reason) -> "this member's Raft log has failed: " + reason;
                    case Removed(String reason) -> "this member's Raft log has failed: " + reason;
                    case Starting _, Running _, Closed _ ->
                        "no leader with a quorum responded (%s); last known leader: %s"
                                .formatted(detail, leadership.leader() == null ? "none" : leadership.leader());
                });
    }

    // Disaster recovery and snapshots

    Bytes ask(MemberId member, Bytes question, Deadline deadline) {
        PeerId peer = membership().nameOf(member).orElseThrow(() -> new LogUnavailable("there is no member " + member));
        return StateMachineQueries.ask(client, name.toString(), peer, question, deadline);
    }

    /** Changes the cluster ID first, so that no member of the old cluster can connect to the new one. */
    void resetToSelf(long newClusterId, Deadline deadline) {
        cluster.replace(newClusterId);
        server.dropAll("this member was reset to a single-member cluster");
        client.dropAll("this member was reset to a single-member cluster");
        resetToSelf(deadline);
    }

    void resetToSelf(Deadline deadline) {
        if (applier.applied().index() > lastIndex()) {
            throw new LogUnavailable(
                    "this member's state is ahead of its Raft log, which it was still receiving; reset another "
                            + "member instead");
        }
        membership().resetToSelf(name, deadline);
        while (!leadership.isSelf() || members().size() != 1) {
            deadline.pause("become the leader of a single-member cluster");
        }
        showMembers();
    }

    /** A member that cannot write transfers leadership, if there is another member. */
    private void noSpace() {
        leadershipTransfer.request();
    }

    private void requestSnapshot() {
        if (!space.isSpaceForSnapshot()) {
            return; // JRaft treats a failed snapshot as fatal
        }
        if (!isTakingSnapshot.compareAndSet(false, true)) {
            return;
        }
        long upTo = applier.applied().index();
        long bytes = applier.passedBytes();
        // Uses a new thread, because JRaft's queue may be full and the current thread may be its consumer. The network
        // threads are unsuitable too: they reject tasks when busy, which would permanently stop this member from
        // applying entries.
        Threads.start(
                "snapshot-request",
                () -> node.snapshot(status -> {
                    if (status.isOk()) {
                        retention.marked(upTo, bytes);
                    }
                    isTakingSnapshot.set(false);
                }));
    }

    private List<FollowerReport> followers() {
        return leadership.isSelf() ? client.followers() : List.of();
    }

    private void failed(RuntimeException cause) {
        broken(String.valueOf(cause.getMessage()));
        LOG.atError().setCause(cause).log("the Raft log storage failed");
        MemberDamaged.in(cause).ifPresent(damage -> applier.fail("the Raft log is damaged", damage));
    }

    // Callbacks from the applier

    @Override
    public void leadershipChanged(Leadership now) {
        leadership = now;
        membersSeen();
        if (now.leader() != null) {
            client.leaderChanged(now.leader(), Duration.ofMillis(options.getElectionTimeoutMs()));
        }
        if (now.isSelf()) {
            timers.execute(node::replicateToAll);
        }
    }

    @Override
    public void steppedDown() {
        timers.execute(node::endLeaderLease);
    }

    @Override
    public void membersSeen() {
        timers.execute(this::showMembers);
    }

    @Override
    public void leaderIs(@Nullable PeerId now) {
        leader = now;
        if (now != null) {
            client.checkConnection(now.getEndpoint(), true); // proposals will be forwarded to the leader
        }
    }

    @Override
    public void appliedUpTo(long index) {
        commits.tell();
        if (!(state.get() instanceof Closed) && retention.isMarkDue(index, applier.passedBytes())) {
            requestSnapshot();
        }
    }

    @Override
    public void broken(String reason) {
        become(new Failed(reason));
    }

    void close() {
        become(new Closed());
        space.close();
        peerDiscovery.stop();
        proposals.stop("this member is stopping");
        handOver();
        stopNode();
        proposals.abandon();
    }

    /** Transfers leadership to avoid an election timeout. If that fails, the other members elect a leader. */
    void handOver() {
        if (newestMembers().stream().filter(member -> !member.isLearner()).count() > 1) {
            leadershipTransfer.run(this::isLedByAnother);
        }
    }

    private boolean isLedByAnother() {
        Leadership now = leadership;
        return now.leader() != null && !now.isSelf();
    }

    private void stopNode() {
        confirmation.stop();
        server.shutdown();
        try {
            if (!node.stop(STOP_DEADLINE)) {
                LOG.atWarn().addKeyValue("deadline", STOP_DEADLINE).log("the Raft log did not stop in time");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        NodeManager.getInstance().removeAddress(name.getEndpoint());
        files.shutdown();
        network.close();
    }
}
