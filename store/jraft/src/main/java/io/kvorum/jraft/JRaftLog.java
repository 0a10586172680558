package io.kvorum.jraft;

import io.kvorum.jraft.storage.LogUnusable;
import io.kvorum.jraft.storage.MemberFiles;
import io.kvorum.jraft.time.Deadline;
import io.kvorum.jraft.wire.MemberInstances;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.model.Bytes;
import io.kvorum.model.metrics.Histogram;
import io.kvorum.raft.InstanceState;
import io.kvorum.raft.Join;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.PeerTraffic;
import io.kvorum.raft.Progress;
import io.kvorum.raft.Proposal;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.raft.StateMachine;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ReplicatedLog} of one member, implemented with SOFAJRaft. Thread-safe once started.
 *
 * <pre>
 *  opened --start--> running --close--> closed
 * </pre>
 */
public final class JRaftLog implements ReplicatedLog {
    private static final Duration TRANSFER_AGAIN = Duration.ofMillis(100);

    private final JRaftLogConfig config;
    /** Makes a second call of {@link #close} wait until the files and the port are released. Taken before this object's lock. */
    private final Object closing = new Object();

    private @Nullable RunningMember running;
    private @Nullable MemberFiles verified;
    private InetSocketAddress addedAt;
    private boolean closed;
    private boolean hasMoved;
    private volatile @Nullable MemberInstances instances;
    private Leadership lastLeadership = new Leadership(0, null, false);
    private List<Member> lastMembers = List.of();
    private UnaryOperator<Bytes> answering = _ -> Bytes.EMPTY;
    private final List<Member> learntEarly = new ArrayList<>();

    private JRaftLog(JRaftLogConfig config) {
        this.config = config;
        this.addedAt = config.advertised();
    }

    /** Does no I/O: {@link #start} opens the files and sockets. */
    public static JRaftLog open(JRaftLogConfig config) {
        return new JRaftLog(config);
    }

    @Override
    public boolean hasFiles() {
        return MemberFiles.exist(config.directory());
    }

    @Override
    public synchronized void verify(LogPosition applied, Path stateFile) {
        verified = verifiedFiles(applied, stateFile);
    }

    private MemberFiles verifiedFiles(LogPosition applied, Path stateFile) {
        MemberFiles files = MemberFiles.verify(config.directory(), config.self(), config.clusterId());
        files.checkState(applied, stateFile);
        return files;
    }

    /**
     * @throws io.kvorum.raft.MemberRemoved if this member has recorded that it was removed from its cluster
     * @throws LogUnusable if the log's directory cannot be used or the address cannot be bound
     * @throws io.kvorum.raft.MemberDamaged if the log files have damage that a crash cannot explain
     */
    @Override
    public synchronized void start(StateMachine machine) {
        if (running != null || closed) {
            throw new IllegalStateException("the Raft log can be started only once");
        }
        MemberFiles files = verified == null ? verifiedFiles(machine.applied(), config.directory()) : verified;
        verified = null;
        var recorded = new MemberInstances(config.directory().resolve("instances"), config.self());
        if (hasMoved) {
            recorded.requireConfirmation();
        }
        instances = recorded;
        RunningMember started =
                RunningMember.start(config, files, machine, answering, PeerName.of(config.self(), addedAt), recorded);
        learntEarly.forEach(place -> started.learnAddress(place.id(), place.peerAddress()));
        running = started;
    }

    /**
     * Sets the address at which an interrupted join added this member. That address remains part of the member's peer ID, and the log
     * may not contain it yet. Must be called before {@link #start}.
     */
    public synchronized void resumeJoin(InetSocketAddress addedAt) {
        this.addedAt = addedAt;
    }

    /** Declares that the files were last used on another host, which may still run with them. Must be called before {@link #start}. */
    public synchronized void requireConfirmation() {
        hasMoved = true;
    }

    /** Call it after {@link #start}. */
    public InstanceState instanceState() {
        return Objects.requireNonNull(instances).state();
    }

    /** Marks this member as joining until the result is closed. */
    public Join join() {
        return running().join();
    }

    private synchronized RunningMember running() {
        if (running == null) {
            throw new LogUnavailable(
                    closed ? "this member's Raft log is closed" : "this member's Raft log is not started");
        }
        return running;
    }

    @Override
    public MemberId self() {
        return config.self();
    }

    @Override
    public Leadership leadership() {
        RunningMember now;
        synchronized (this) {
            if (closed) {
                return lastLeadership;
            }
            now = running();
        }
        return now.leadership();
    }

    @Override
    public void propose(Proposal proposal) {
        running().proposals().propose(proposal);
    }

    @Override
    public long readBarrier(Duration deadline) {
        return running().readBarrier(Deadline.in(deadline));
    }

    @Override
    public List<Member> members() {
        RunningMember now;
        synchronized (this) {
            if (closed) {
                return lastMembers;
            }
            now = running();
        }
        return now.members();
    }

    @Override
    public void addLearner(Member learner, Duration deadline) {
        RunningMember member = running();
        var end = Deadline.in(deadline);
        member.changes().addLearner(learner, end);
        member.awaitMembers(
                end, now -> now.stream().anyMatch(other -> other.id().equals(learner.id())));
    }

    @Override
    public void promote(MemberId learner, Duration deadline) {
        RunningMember member = running();
        var end = Deadline.in(deadline);
        member.changes().promote(learner, end);
        member.awaitMembers(
                end, now -> now.stream().anyMatch(other -> other.id().equals(learner) && !other.isLearner()));
    }

    @Override
    public void remove(MemberId removed, Duration deadline) {
        RunningMember member = running();
        var end = Deadline.in(deadline);
        member.changes().remove(removed, end);
        if (!removed.equals(config.self())) { // a removed member receives no later entries
            member.awaitMembers(
                    end, now -> now.stream().noneMatch(other -> other.id().equals(removed)));
        }
    }

    @Override
    public void update(MemberId member, InetSocketAddress peerAddress, Duration deadline) {
        RunningMember running = running();
        if (running.members().stream().noneMatch(known -> known.id().equals(member))) {
            throw new IllegalArgumentException("there is no member " + member);
        }
        learnAddress(member, peerAddress);
    }

    /**
     * Records a member's address from an external source. If all addresses changed while the cluster was down, it is enough for one
     * member to get the new addresses. May be called before the log is started; a wrong address is harmless.
     */
    public void learnAddress(MemberId member, InetSocketAddress address) {
        RunningMember now;
        synchronized (this) {
            now = running;
            if (now == null) {
                learntEarly.add(new Member(member, address, false));
            }
        }
        if (now != null) {
            now.learnAddress(member, address);
        }
    }

    /** The cluster ID; 0 for a joining member that no other member has contacted yet. */
    public long clusterId() {
        return running().clusterId();
    }

    @Override
    public Duration electionTimeout() {
        return config.timings().election();
    }

    @Override
    public Histogram syncs() {
        return running().syncs();
    }

    @Override
    public Map<MemberId, PeerTraffic> traffic() {
        return running().traffic();
    }

    @Override
    public Optional<String> trouble() {
        return running().trouble();
    }

    @Override
    public Progress progress(MemberId member, Duration deadline) {
        return running().changes().progress(member, Deadline.in(deadline));
    }

    @Override
    public void awaitCaughtUp(MemberId member, Duration deadline) {
        running().changes().awaitCaughtUp(member, Deadline.in(deadline));
    }

    @Override
    public void transferLeadership(MemberId to, Duration deadline) {
        RunningMember member = running();
        member.requireLead();
        var end = Deadline.in(deadline);
        var again = Deadline.in(Duration.ZERO);
        String outcome = "the transfer was not requested yet";
        for (Leadership now = member.leadership(); !to.equals(now.leader()); now = member.leadership()) {
            if (now.isSelf() && again.isOver()) { // initially, and after each failed transfer
                outcome = member.membership().transfer(to);
                again = Deadline.in(TRANSFER_AGAIN);
            } else if (!now.isSelf() && now.leader() != null) {
                throw new LogUnavailable("the leader is now member %s, not %s".formatted(now.leader(), to));
            }
            end.pause("transfer leadership to %s: %s".formatted(to, outcome));
        }
    }

    @Override
    public void handOverLeadership() {
        running().handOver();
    }

    @Override
    public void resetToSelf(Duration deadline) {
        running().resetToSelf(Deadline.in(deadline));
    }

    @Override
    public void resetToSelf(long newClusterId, Duration deadline) {
        running().resetToSelf(newClusterId, Deadline.in(deadline));
    }

    @Override
    public Bytes ask(MemberId member, Bytes question, Duration deadline) {
        return running().ask(member, question, Deadline.in(deadline));
    }

    @Override
    public synchronized void answerWith(UnaryOperator<Bytes> now) {
        answering = now;
    }

    @Override
    public void close() {
        synchronized (closing) {
            stop();
        }
    }

    private void stop() {
        RunningMember member;
        synchronized (this) {
            closed = true;
            member = running;
            running = null;
            if (member != null) {
                lastLeadership = new Leadership(member.leadership().term(), null, false);
                lastMembers = member.members();
            }
        }
        if (member != null) {
            member.close();
        }
    }
}
