package io.kvorum.status;

import io.kvorum.model.task.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call that runs on its own virtual thread, so that the caller can stop waiting for it. The call is not interrupted, because that would
 * close shared database connections; it must have its own timeout. Thread-safe.
 */
final class AsyncCall<T> {
    private static final Logger LOG = LoggerFactory.getLogger(AsyncCall.class);

    private final FutureTask<T> task;
    private final long startNanos = System.nanoTime();

    private AsyncCall(FutureTask<T> task) {
        this.task = task;
    }

    static <T> AsyncCall<T> start(Callable<T> call) {
        var task = new FutureTask<>(call);
        Threads.start("cluster-status", task);
        return new AsyncCall<>(task);
    }

    /** Returns the result; empty if the call failed, or is still running this long after its start. */
    Optional<T> within(Duration limit) {
        try {
            return Optional.of(task.get(startNanos + limit.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            LOG.atDebug().setCause(e).log("failed to collect a part of the cluster status");
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
