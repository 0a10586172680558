package io.kvorum.engine;

import io.kvorum.model.Bytes;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.Proposal;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.raft.StateMachine;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A log that the test controls, on the test's thread where possible. It commits only on request, unless it is eager. */
public final class SimulatedLog implements ReplicatedLog {
    private static final MemberId SELF = new MemberId(0xabc);

    private final Random random;
    private final List<StateMachine.Committed> entries = new ArrayList<>();
    private final List<Proposal> held = new ArrayList<>();
    private @Nullable StateMachine machine;
    private long term = 1;
    private boolean hasQuorum = true;
    private boolean isHolding;
    private Proposal.@Nullable Rejection rejection;
    private int barriers;
    private long promised;

    public SimulatedLog(long seed) {
        random = new Random(seed);
    }

    @Override
    public synchronized void start(StateMachine given) {
        machine = given;
        long applied = given.applied().index();
        List<StateMachine.Committed> missing = entries.stream()
                .filter(entry -> entry.position().index() > applied)
                .toList();
        applyInPieces(missing);
        given.leadershipChanged(leadership());
    }

    /** Hands entries over in batches of random size. */
    private void applyInPieces(List<StateMachine.Committed> batch) {
        int from = 0;
        while (from < batch.size()) {
            int to = from + 1 + random.nextInt(batch.size() - from);
            machine.apply(List.copyOf(batch.subList(from, to)));
            from = to;
        }
    }

    /** A log with the same entries, for another store. */
    synchronized SimulatedLog copy() {
        SimulatedLog copy = new SimulatedLog(1);
        copy.entries.addAll(entries);
        copy.term = term;
        return copy;
    }

    /** Makes read barriers return an index this many entries beyond the end of the log. */
    synchronized void promise(long more) {
        promised = more;
    }

    public synchronized List<StateMachine.Committed> entries() {
        return List.copyOf(entries);
    }

    LogPosition applied() {
        return machine.applied();
    }

    LogPosition persist() {
        return machine.persist();
    }

    synchronized void hold() {
        isHolding = true;
    }

    synchronized int held() {
        return held.size();
    }

    synchronized void release() {
        isHolding = false;
        List<StateMachine.Committed> batch = new ArrayList<>();
        held.forEach(proposal -> batch.add(append(proposal.entry())));
        held.clear();
        applyInPieces(batch);
    }

    synchronized void reject(Proposal.@Nullable Rejection with) {
        rejection = with;
    }

    public synchronized void loseQuorum() {
        hasQuorum = false;
        machine.leadershipChanged(leadership());
    }

    synchronized void electSelf(long newTerm) {
        term = newTerm;
        hasQuorum = true;
        machine.leadershipChanged(leadership());
    }

    synchronized int barriers() {
        return barriers;
    }

    /** Delivers the last entries again, like a log whose snapshot is newer than its recorded position. */
    synchronized void repeat(int count) {
        machine.apply(List.copyOf(entries.subList(entries.size() - count, entries.size())));
    }

    synchronized void loadSnapshot(Path directory) {
        machine.loadSnapshot(directory);
    }

    synchronized LogPosition saveSnapshot(Path directory) {
        return machine.saveSnapshot(directory);
    }

    @Override
    public synchronized void propose(Proposal proposal) {
        if (rejection != null) {
            proposal.rejected(rejection);
        } else if (!hasQuorum) {
            proposal.rejected(new Proposal.Rejection.NoLeader());
        } else if (isHolding) {
            held.add(proposal);
        } else {
            machine.apply(List.of(append(proposal.entry())));
        }
    }

    private StateMachine.Committed append(Bytes entry) {
        StateMachine.Committed committed = new StateMachine.Committed(new LogPosition(term, entries.size() + 1), entry);
        entries.add(committed);
        return committed;
    }

    @Override
    public MemberId self() {
        return SELF;
    }

    @Override
    public synchronized Leadership leadership() {
        return hasQuorum ? new Leadership(term, SELF, true) : new Leadership(term, null, false);
    }

    @Override
    public synchronized long readBarrier(Duration deadline) {
        barriers++;
        if (!hasQuorum) {
            throw new LogUnavailable("no quorum");
        }
        return entries.size() + promised;
    }

    @Override
    public List<Member> members() {
        return List.of(new Member(SELF, InetSocketAddress.createUnresolved("here", 1), false));
    }

    @Override
    public void addLearner(Member learner, Duration deadline) {
        throw new LogUnavailable("not simulated");
    }

    @Override
    public void promote(MemberId learner, Duration deadline) {
        throw new LogUnavailable("not simulated");
    }

    @Override
    public void remove(MemberId member, Duration deadline) {
        throw new LogUnavailable("not simulated");
    }

    @Override
    public void transferLeadership(MemberId to, Duration deadline) {
        throw new LogUnavailable("not simulated");
    }

    @Override
    public void resetToSelf(Duration deadline) {
        throw new LogUnavailable("not simulated");
    }

    @Override
    public void close() {
        // A simulated log lives on, for the next start on it.
    }
}
