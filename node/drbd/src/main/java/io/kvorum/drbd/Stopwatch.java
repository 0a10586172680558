package io.kvorum.drbd;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** Measures for how long a condition has held, in monotonic time. Not thread-safe. */
final class Stopwatch {
    private final LongSupplier nanoTime;
    private OptionalLong startNanos = OptionalLong.empty();

    Stopwatch() {
        this(System::nanoTime);
    }

    Stopwatch(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Starts when the condition begins to hold, and is reset when it does not. */
    boolean hasHeld(boolean condition, Duration time) {
        long now = nanoTime.getAsLong();
        startNanos = condition ? OptionalLong.of(startNanos.orElse(now)) : OptionalLong.empty();
        return condition && now - startNanos.orElseThrow() >= time.toNanos();
    }

    void reset() {
        startNanos = OptionalLong.empty();
    }
}
