package io.kvorum.model.task;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;

/**
 * A call on its own virtual thread, with a time limit that counts from its start. Unlike a socket timeout, the limit also covers DNS and
 * slow responses. Thread-safe.
 */
public final class BoundedCall<T> {
    private final FutureTask<T> task;
    private final Duration limit;
    private final long startNanos = System.nanoTime();

    private BoundedCall(Duration limit, Callable<T> call) {
        this.task = new FutureTask<>(call);
        this.limit = limit;
    }

    public static <T> BoundedCall<T> start(Duration limit, Callable<T> call) {
        var started = new BoundedCall<>(limit, call);
        Threads.start("bounded-call", started.task);
        return started;
    }

    /**
     * Waits for the result. Interrupts the call at the limit, or if the caller is interrupted.
     *
     * @throws ExecutionException caused by the call's failure, a {@link TimeoutException} or an {@link InterruptedException}
     */
    public T result() throws ExecutionException {
        try {
            return await(limit);
        } finally {
            task.cancel(true);
        }
    }

    /**
     * Returns the result; empty if the call failed, or still runs this long after its start or at its limit. Never interrupts the call,
     * because that would close shared database connections, so the call needs a timeout of its own.
     */
    public Optional<T> within(Duration time) {
        try {
            return Optional.of(await(time.compareTo(limit) < 0 ? time : limit));
        } catch (ExecutionException e) {
            // Not a static field, because commands would start the logging framework for every request.
            LoggerFactory.getLogger(BoundedCall.class)
                    .atDebug()
                    .setCause(e.getCause())
                    .log("continuing without the result of a call");
            return Optional.empty();
        }
    }

    private T await(Duration time) throws ExecutionException {
        try {
            return task.get(startNanos + time.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | CancellationException _) {
            throw new ExecutionException(new TimeoutException("no result within %d s".formatted(time.toSeconds())));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ExecutionException(new InterruptedException("interrupted"));
        }
    }
}
