package io.kvorum.bench.measure;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Polls for conditions that have no notification. Thread-safe. */
public final class Waits {
    private static final Duration PAUSE = Duration.ofMillis(50);

    private Waits() {}

    /** @throws IllegalStateException with the given message at the deadline */
    public static <T> T until(Duration limit, Supplier<String> error, Supplier<Optional<T>> question) {
        long end = System.nanoTime() + limit.toNanos();
        while (System.nanoTime() < end) {
            Optional<T> answer = question.get();
            if (answer.isPresent()) {
                return answer.get();
            }
            pause(PAUSE);
        }
        throw new IllegalStateException(error.get() + " after " + limit.toSeconds() + " s");
    }

    public static void pause(Duration length) {
        long end = System.nanoTime() + length.toNanos();
        long left = length.toNanos();
        while (left > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(left);
            left = end - System.nanoTime();
        }
    }
}
