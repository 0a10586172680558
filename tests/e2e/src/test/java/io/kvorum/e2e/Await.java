package io.kvorum.e2e;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Polls for a condition. Sleeps twice as long as each check took, so that checks which start processes leave CPU time for the suites
 * that share the host.
 */
final class Await {
    private static final Pattern LEADERLESS = Pattern.compile("deadline exceeded|no leader|no quorum|leader changed");
    private static final long SHORTEST_PAUSE = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONGEST_PAUSE = TimeUnit.SECONDS.toNanos(2);

    private Await() {}

    static void until(String what, Duration limit, BooleanSupplier condition) {
        until(what, limit, condition, () -> "");
    }

    static void until(String what, Duration limit, BooleanSupplier condition, Supplier<String> evidence) {
        long end = System.nanoTime() + limit.toNanos();
        while (true) {
            long begun = System.nanoTime();
            if (condition.getAsBoolean()) {
                return;
            }
            if (System.nanoTime() > end) {
                throw new AssertionError("%s did not happen within %s%n%s".formatted(what, limit, evidence.get()));
            }
            long pause = 2 * (System.nanoTime() - begun);
            LockSupport.parkNanos(Math.clamp(pause, SHORTEST_PAUSE, LONGEST_PAUSE));
        }
    }

    /** Retries a command while it fails with "no leader" or a timeout, as happens on a busy host. */
    static Shell.Outcome leader(Duration limit, Supplier<Shell.Outcome> command, Supplier<String> evidence) {
        AtomicReference<Shell.@Nullable Outcome> last = new AtomicReference<>();
        until(
                "a leader that answers",
                limit,
                () -> {
                    Shell.Outcome outcome = command.get();
                    last.set(outcome);
                    return outcome.exitCode() == 0
                            || !LEADERLESS
                                    .matcher(outcome.out() + outcome.err())
                                    .find();
                },
                () -> last.get() + "\n" + evidence.get());
        return Objects.requireNonNull(last.get());
    }
}
