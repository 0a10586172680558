package io.kvorum.engine;

import io.kvorum.backend.BackendException;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.engine.state.Replica;
import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** Deletes compacted history in small steps between applied batches, on a dedicated thread. */
final class Sweeper implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 10;

    private final CurrentReplica currentReplica;
    private final Committer committer;
    private final AtomicInteger waiting = new AtomicInteger();
    private final BackgroundTask task;

    Sweeper(CurrentReplica currentReplica, Committer committer) {
        this.currentReplica = currentReplica;
        this.committer = committer;
        this.task = BackgroundTask.named("store-sweeper")
                .every(INTERVAL)
                .expecting(BackendException.class)
                .onPlatformThread()
                .uninterruptible()
                .build(this::sweepAll);
        task.start();
    }

    void wake() {
        task.wake();
    }

    /** Deletes the compacted history step by step. After a disk error, the committer gets the same error and stops the store. */
    private void sweepAll() throws InterruptedException {
        boolean[] goesOn = {true};
        boolean[] hasChanged = {false};
        SweepPace pace = new SweepPace();
        while (goesOn[0] && !task.isClosed() && !committer.isBlocked(currentReplica.get())) {
            Replica replica = currentReplica.get();
            committer.makeSpace(replica);
            replica.write(writer -> {
                long begun = System.nanoTime();
                hasChanged[0] |= writer.sweep(pace.records());
                goesOn[0] = writer.hasToSweep();
                pace.adapt(Duration.ofNanos(System.nanoTime() - begun), waiting.get() > 0);
            });
            if (hasChanged[0] && !goesOn[0]) {
                committer.swept();
            }
            task.progressed();
            Thread.sleep(pace.rest()); // not the task's interval, which every applied batch would cut short
        }
    }

    /** Waits until all compacted data is removed or the timeout expires. */
    void awaitIdle(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean[] isBusy = {true};
        waiting.incrementAndGet();
        try {
            while (isBusy[0] && System.nanoTime() < deadline && !task.isClosed()) {
                currentReplica.get().write(writer -> isBusy[0] = writer.hasToSweep());
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            waiting.decrementAndGet();
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
