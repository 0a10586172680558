package io.kvorum.sql;

import io.kvorum.model.task.Threads;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Runs a database call on a separate thread, so that the caller can continue if it hangs. Single-use. */
final class BackgroundCall<T> {
    /** The interval at which a caller checks for an outage once its {@code timeout} has passed. */
    private static final Duration OUTAGE_CHECK_INTERVAL = Duration.ofMillis(250);

    private final CompletableFuture<T> answer = new CompletableFuture<>();

    BackgroundCall(Supplier<T> question) {
        Threads.start("sql-question", () -> {
            try {
                answer.complete(question.get());
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
    }

    /**
     * Waits for the result of the call. After {@code timeout}, continues to wait only while the database is reachable.
     *
     * @throws StoreException.NoQuorum if the database is unreachable after the timeout
     */
    T await(Duration timeout, Supplier<Optional<Instant>> awaySince) {
        Duration next = timeout;
        while (true) {
            try {
                return answer.get(next.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                next = OUTAGE_CHECK_INTERVAL;
                awaySince.get().ifPresent(since -> {
                    throw new StoreException.NoQuorum(since, "the database has been unreachable since " + since);
                });
            } catch (ExecutionException e) {
                throw e.getCause() instanceof StoreException rejected
                        ? rejected
                        : new IllegalStateException(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StoreException.Busy();
            }
        }
    }
}
