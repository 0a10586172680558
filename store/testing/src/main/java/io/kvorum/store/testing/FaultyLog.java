package io.kvorum.store.testing;

import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Proposal;
import io.kvorum.raft.StateMachine;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A single-member log that simulates the loss of its leader or a full disk on request. Thread-safe. */
public final class FaultyLog extends SingleMemberLog {
    private final CountDownLatch barrierAsked = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable StateMachine machine;
    private volatile boolean isLeaderless;
    private volatile boolean isLeaderSilent;
    private volatile boolean isDiskFull;

    /** Simulates the loss of the leader: read barriers fail immediately. */
    public void loseLeader() {
        changeLeadership(true);
    }

    /** Undoes {@link #loseLeader}. */
    public void findLeader() {
        changeLeadership(false);
    }

    private void changeLeadership(boolean nowLeaderless) {
        isLeaderless = nowLeaderless;
        StateMachine told = machine;
        if (told != null) {
            told.leadershipChanged(leadership());
        }
    }

    /** Simulates an undetected leader failure: read barriers get no response. */
    public void silenceLeader() {
        isLeaderSilent = true;
    }

    /** Waits until a read barrier is requested from the unresponsive or lost leader. */
    public void awaitBarrier() throws InterruptedException {
        if (!barrierAsked.await(10, TimeUnit.SECONDS)) {
            throw new AssertionError("no read barrier was requested");
        }
    }

    public void fillDisk() {
        isDiskFull = true;
    }

    @Override
    public Optional<String> trouble() {
        return isDiskFull ? Optional.of("no disk space for the log") : Optional.empty();
    }

    @Override
    public Leadership leadership() {
        Leadership known = super.leadership();
        return isLeaderless ? new Leadership(known.term(), null, false) : known;
    }

    @Override
    public void start(StateMachine newMachine) {
        machine = newMachine;
        super.start(newMachine);
    }

    @Override
    public void propose(Proposal proposal) {
        if (isDiskFull) {
            proposal.rejected(new Proposal.Rejection.DiskFull("no disk space for the log"));
        } else {
            super.propose(proposal);
        }
    }

    @Override
    public long readBarrier(Duration deadline) {
        if (isLeaderSilent) {
            return awaitSilentLeader(deadline);
        }
        if (isLeaderless) {
            barrierAsked.countDown();
            throw new LogUnavailable("there is no leader");
        }
        return super.readBarrier(deadline);
    }

    private long awaitSilentLeader(Duration deadline) {
        barrierAsked.countDown();
        try {
            if (closed.await(deadline.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new LogUnavailable("the log is closed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new LogUnavailable("no response in time");
    }

    @Override
    public void close() {
        closed.countDown();
        super.close();
    }
}
