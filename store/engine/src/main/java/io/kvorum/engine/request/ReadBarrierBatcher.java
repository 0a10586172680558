package io.kvorum.engine.request;

import io.kvorum.model.LazyTimer;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent linearizable reads share one Raft read barrier. A reader may join only a round that has not started,
 * because a running barrier may be older than a write that the reader must see. Thread-safe.
 *
 * <pre>
 *   readers --join--> gathering round --previous round finishes--> running round --> all its readers continue
 * </pre>
 */
public final class ReadBarrierBatcher {
    /** The interval at which a reader checks for a leader once its {@code timeout} has passed. */
    private static final Duration LEADER_CHECK_INTERVAL = Duration.ofMillis(250);

    private final ReplicatedLog log;
    private final AppliedIndex applied;
    private final Quorum quorum;
    private final Duration deadline;
    private CompletableFuture<Outcome> gathering = new CompletableFuture<>();
    private final LazyTimer timer = new LazyTimer();
    private boolean isEmpty = true;
    private boolean isRunning;

    public ReadBarrierBatcher(ReplicatedLog log, AppliedIndex applied, Quorum quorum, Duration deadline) {
        this.log = log;
        this.applied = applied;
        this.quorum = quorum;
        this.deadline = deadline;
    }

    private sealed interface Outcome {
        record Passed() implements Outcome {}

        record NoQuorum() implements Outcome {}

        record Late() implements Outcome {}

        record Broken(Throwable cause) implements Outcome {}
    }

    /** Blocks until this replica has every write acknowledged before the call. */
    public void await() {
        judge(outcome(join(), deadline.plus(deadline)));
    }

    /**
     * Like {@link #await()}, but after {@code timeout} it waits only while there is a leader, because a request to a failed leader
     * would wait until its deadline.
     */
    public void await(Duration timeout, BooleanSupplier isLeaderless) {
        CompletableFuture<Outcome> mine = join();
        Optional<Outcome> outcome = outcome(mine, timeout);
        for (long looks = 2 * deadline.toMillis() / LEADER_CHECK_INTERVAL.toMillis();
                looks > 0 && outcome.isEmpty();
                looks--) {
            outcome = isLeaderless.getAsBoolean()
                    ? Optional.of(new Outcome.NoQuorum())
                    : outcome(mine, LEADER_CHECK_INTERVAL);
        }
        judge(outcome);
    }

    private void judge(Optional<Outcome> outcome) {
        switch (outcome.orElseGet(Outcome.Late::new)) {
            case Outcome.Passed ignored -> {}
            case Outcome.NoQuorum ignored -> throw new StoreException.NoQuorum(quorum.lost());
            case Outcome.Late ignored -> throw late();
            case Outcome.Broken broken ->
                throw new StoreException.Stopped("the read barrier failed: " + broken.cause());
        }
    }

    private StoreException late() {
        return applied.isStopped()
                ? new StoreException.Stopped("it stopped during a read")
                : new StoreException.TimedOut("a linearizable read", deadline);
    }

    private synchronized CompletableFuture<Outcome> join() {
        CompletableFuture<Outcome> mine = gathering;
        isEmpty = false;
        if (!isRunning) {
            isRunning = true;
            Threads.start("read-barrier", this::runRounds);
        }
        return mine;
    }

    /** Waits for the outcome of a round. Returns empty on timeout. */
    private Optional<Outcome> outcome(CompletableFuture<Outcome> mine, Duration timeout) {
        try {
            return Optional.of(timer.await(mine, timeout));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            return Optional.of(new Outcome.Broken(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(new Outcome.Late());
        }
    }

    private void runRounds() {
        CompletableFuture<Outcome> round = begin();
        while (round != null) {
            round.complete(run());
            round = begin();
        }
    }

    /** Starts the round that has been collecting readers and returns its future; returns null if no reader has joined that round. */
    private synchronized @Nullable CompletableFuture<Outcome> begin() {
        CompletableFuture<Outcome> round = gathering;
        if (isEmpty) {
            isRunning = false;
            return null;
        }
        isEmpty = true;
        gathering = new CompletableFuture<>();
        return round;
    }

    private Outcome run() {
        try {
            long index = log.readBarrier(deadline);
            quorum.confirmed();
            return applied.await(index, deadline) ? new Outcome.Passed() : new Outcome.Late();
        } catch (LogUnavailable e) {
            return new Outcome.NoQuorum();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Outcome.Late();
        } catch (RuntimeException | Error e) { // the next round must still run
            return new Outcome.Broken(e);
        }
    }
}
