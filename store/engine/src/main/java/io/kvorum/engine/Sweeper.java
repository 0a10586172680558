package io.kvorum.engine;

import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.engine.state.Replica;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes compacted history in small steps between applied batches, on a dedicated thread. */
final class Sweeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Sweeper.class);
    private static final long IDLE_SECONDS = 60;
    private static final long POLL_MILLIS = 10;

    private final CurrentReplica currentReplica;
    private final Committer committer;
    private final Semaphore wakes = new Semaphore(0);
    private final AtomicInteger waiting = new AtomicInteger();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    Sweeper(CurrentReplica currentReplica, Committer committer) {
        this.currentReplica = currentReplica;
        this.committer = committer;
        this.thread = Thread.ofPlatform().daemon().name("store-sweeper").start(this::run);
    }

    void wake() {
        wakes.release();
    }

    private void run() {
        try {
            while (closed.getCount() > 0) {
                sweepAll();
                boolean isWoken = wakes.tryAcquire(IDLE_SECONDS, TimeUnit.SECONDS);
                if (isWoken) {
                    wakes.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Deletes the compacted history step by step. A failed step is retried at the next wake-up; the committer gets the same error and
     * reports it.
     */
    private void sweepAll() throws InterruptedException {
        try {
            boolean[] goesOn = {true};
            boolean isClosed = false;
            boolean[] hasChanged = {false};
            SweepPace pace = new SweepPace();
            while (goesOn[0] && !isClosed) {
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
                isClosed = closed.await(pace.rest().toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (RuntimeException e) {
            log.atWarn().setCause(e).log("failed to finish deleting compacted history");
        }
    }

    /** Waits until all compacted data is removed or the timeout expires. */
    void awaitIdle(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean[] isBusy = {true};
        waiting.incrementAndGet();
        try {
            while (isBusy[0] && System.nanoTime() < deadline && !closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                currentReplica.get().write(writer -> isBusy[0] = writer.hasToSweep());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            waiting.decrementAndGet();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        wakes.release();
        try {
            thread.join(10_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
