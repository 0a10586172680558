package io.kvorum.store.testing;

import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.Proposal;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.raft.StateMachine;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An in-process, single-member log that commits immediately and stores nothing on disk. Entries that the state machine has not persisted
 * are lost if the process is killed, but not if the log is closed. Thread-safe; a dedicated thread drives the state machine.
 */
public class SingleMemberLog implements ReplicatedLog {
    private static final MemberId SELF = new MemberId(1);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int MAX_WAITING = 4096;
    private static final int MAX_IN_BATCH = 256;

    /** When the queue is full, proposals are rejected as busy. */
    private final BlockingQueue<Proposal> waiting = new ArrayBlockingQueue<>(MAX_WAITING);

    private @Nullable Thread worker;
    private volatile Leadership leadership = new Leadership(0, null, false);
    private volatile long committed;
    private volatile boolean isClosed;

    @Override
    public void start(StateMachine machine) {
        LogPosition applied = machine.applied();
        committed = applied.index();
        leadership = new Leadership(applied.term() + 1, SELF, true);
        machine.membersChanged(members());
        machine.leadershipChanged(leadership);
        worker = Thread.ofPlatform().daemon().name("single-member-log").start(() -> run(machine));
    }

    private void run(StateMachine machine) {
        try {
            while (!isClosed) {
                Proposal first = waiting.poll(POLL.toMillis(), TimeUnit.MILLISECONDS);
                if (first != null) {
                    commit(first, machine);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            isClosed = true;
            machine.failed("failed to apply an entry", e);
        }
        rejectWaiting();
    }

    private void commit(Proposal first, StateMachine machine) {
        List<Proposal> proposals = new ArrayList<>();
        proposals.add(first);
        waiting.drainTo(proposals, MAX_IN_BATCH - 1);
        List<StateMachine.Committed> batch = new ArrayList<>(proposals.size());
        long index = committed;
        for (Proposal proposal : proposals) {
            batch.add(new StateMachine.Committed(new LogPosition(leadership.term(), ++index), proposal.entry()));
        }
        committed = index;
        machine.apply(batch);
    }

    private void rejectWaiting() {
        for (Proposal left = waiting.poll(); left != null; left = waiting.poll()) {
            left.rejected(new Proposal.Rejection.Stopped("the log is closed"));
        }
    }

    @Override
    public MemberId self() {
        return SELF;
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public void propose(Proposal proposal) {
        if (isClosed) {
            proposal.rejected(new Proposal.Rejection.Stopped("the log is closed"));
        } else if (!waiting.offer(proposal)) {
            proposal.rejected(new Proposal.Rejection.Busy());
        } else if (isClosed && waiting.remove(proposal)) {
            proposal.rejected(new Proposal.Rejection.Stopped("the log is closed"));
        }
    }

    @Override
    public long readBarrier(Duration deadline) {
        if (isClosed) {
            throw new LogUnavailable("the log is closed");
        }
        return committed;
    }

    @Override
    public List<Member> members() {
        return List.of(new Member(SELF, new InetSocketAddress(InetAddress.getLoopbackAddress(), 2380), false));
    }

    @Override
    public void addLearner(Member learner, Duration deadline) {
        throw onlyOne();
    }

    @Override
    public void promote(MemberId learner, Duration deadline) {
        throw onlyOne();
    }

    @Override
    public void remove(MemberId member, Duration deadline) {
        throw onlyOne();
    }

    @Override
    public void transferLeadership(MemberId to, Duration deadline) {
        throw onlyOne();
    }

    private static LogUnavailable onlyOne() {
        return new LogUnavailable("a single-member log cannot add members; nothing was changed");
    }

    @Override
    public void resetToSelf(Duration deadline) {
        // This member is already the only voter.
    }

    @Override
    public void close() {
        isClosed = true;
        Thread running = worker;
        if (running != null && running != Thread.currentThread()) {
            try {
                running.join(Duration.ofSeconds(10));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
