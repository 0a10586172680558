package io.kvorum.engine.state;

import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the store accepts writes and reads. Thread-safe.
 *
 * <pre>
 *   serving <--> hampered (disk full: reads work, writes are rejected)
 *      |            |
 *      +------------+--> stopped (closed, or failed permanently)
 * </pre>
 */
public final class Health {
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final CompletableFuture<String> stopListeners = new CompletableFuture<>();
    private volatile @Nullable String stopReason;
    private volatile @Nullable String hamperedBy;

    public void hampered(String reason) {
        hamperedBy = reason;
    }

    public void recovered() {
        hamperedBy = null;
    }

    public Optional<String> trouble() {
        return stopReason().or(() -> Optional.ofNullable(hamperedBy));
    }

    /** Keeps the first reason. */
    public void stop(String reason) {
        synchronized (this) {
            if (stopReason == null) {
                stopReason = reason;
                stopped.countDown();
            }
        }
        stopListeners.complete(reason);
    }

    /** Runs a short action once: on the thread that stops the store, or now if it has stopped. */
    public void onStop(Runnable action) {
        var _ = stopListeners.thenRun(action);
    }

    public boolean isStopped() {
        return stopReason != null;
    }

    public Optional<String> stopReason() {
        return Optional.ofNullable(stopReason);
    }

    /** Waits for the store to stop. Returns false on timeout. */
    public boolean awaitStop(Duration timeout) throws InterruptedException {
        return stopped.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** @throws StoreException.Stopped if the store no longer serves even reads */
    public void rejectReadsIfStopped() {
        String reason = stopReason;
        if (reason != null) {
            throw new StoreException.Stopped(reason);
        }
    }

    /**
     * @throws StoreException.Stopped if the store serves no requests
     * @throws StoreException.DiskFull if there is no disk space for writes
     */
    public void rejectWritesUnlessServing() {
        rejectReadsIfStopped();
        String reason = hamperedBy;
        if (reason != null) {
            throw new StoreException.DiskFull(reason);
        }
    }
}
