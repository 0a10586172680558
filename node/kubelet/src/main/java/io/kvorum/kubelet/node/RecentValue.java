package io.kvorum.kubelet.node;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reuses a costly part of the node's status for up to 10 s, which is the interval of upstream's status checks. Thread-safe. */
public final class RecentValue<T> {
    /** Ends between two timers on the one-second grid. */
    private static final Duration LIFETIME = Duration.ofMillis(9500);

    private record Reading<T>(T value, long atNanos) {}

    private final LongSupplier nanoTime;
    private volatile @Nullable Reading<T> last;

    public RecentValue(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns the last value if it is recent and reusable, and otherwise reads a new one. */
    public T get(Predicate<T> isReusable, Supplier<T> reader) {
        return find().filter(isReusable).orElseGet(() -> {
            T value = reader.get();
            set(value);
            return value;
        });
    }

    Optional<T> find() {
        return Optional.ofNullable(last)
                .filter(reading -> nanoTime.getAsLong() - reading.atNanos() < LIFETIME.toNanos())
                .map(Reading::value);
    }

    void set(T value) {
        last = new Reading<>(value, nanoTime.getAsLong());
    }

    void forget() {
        last = null;
    }
}
