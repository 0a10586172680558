package io.kvorum.status;

import io.kvorum.model.task.Threads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value that is computed on demand and reused for a fixed time. Concurrent callers share one computation, which must have its own
 * deadline. A failure is not reused. Thread-safe.
 */
final class CachedValue<T> implements Supplier<T> {
    private final Supplier<T> source;
    private final Duration lifetime;
    private final LongSupplier nanoTime;

    private @Nullable CompletableFuture<Computed<T>> latest;

    private record Computed<T>(T value, long atNanos) {}

    CachedValue(Supplier<T> source, Duration lifetime, LongSupplier nanoTime) {
        this.source = source;
        this.lifetime = lifetime;
        this.nanoTime = nanoTime;
    }

    @Override
    public T get() {
        return current().join().value();
    }

    /** Makes the next call compute the value again. */
    synchronized void forget() {
        latest = null;
    }

    private synchronized CompletableFuture<Computed<T>> current() {
        if (latest == null || isOutdated(latest)) {
            latest = CompletableFuture.supplyAsync(
                    () -> new Computed<>(source.get(), nanoTime.getAsLong()),
                    work -> Threads.start("cluster-status", work));
        }
        return latest;
    }

    private boolean isOutdated(CompletableFuture<Computed<T>> computation) {
        return computation.isDone()
                && (computation.isCompletedExceptionally()
                        || nanoTime.getAsLong() - computation.resultNow().atNanos() >= lifetime.toNanos());
    }
}
