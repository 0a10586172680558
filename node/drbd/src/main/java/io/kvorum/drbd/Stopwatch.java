package io.kvorum.drbd;

import java.time.Duration;
import java.util.OptionalLong;

/** Measures for how long a condition has held, in monotonic time. Not thread-safe. */
final class Stopwatch {
    private OptionalLong startNanos = OptionalLong.empty();

    /** Starts when the condition begins to hold, and is reset when it does not. */
    boolean hasHeld(boolean condition, Duration time) {
        long now = System.nanoTime();
        startNanos = condition ? OptionalLong.of(startNanos.orElse(now)) : OptionalLong.empty();
        return condition && now - startNanos.orElseThrow() >= time.toNanos();
    }

    void reset() {
        startNanos = OptionalLong.empty();
    }
}
