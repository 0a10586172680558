package io.kvorum.metrics;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The last two readings of one node, taken when somebody asks. Any thread. */
final class NodeReadings {
    /** Answers are as old as this at most, and as often are nodes asked at most. */
    private static final Duration FRESH = Duration.ofSeconds(10);
    /** An earlier reading says little about now. */
    private static final Duration STALE = Duration.ofMinutes(2);

    private static final Duration FIRST_WINDOW = Duration.ofSeconds(1);

    /** @param window that ended at the time given */
    record Measured(Instant at, Duration window, Map<String, Usage> usage) {}

    private final Function<Instant, Reading> source;
    private final InstantSource clock;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable Reading earlier;
    private @Nullable Reading latest;

    /** @param source reads the node; what fails is thrown */
    NodeReadings(Function<Instant, Reading> source, InstantSource clock) {
        this.source = source;
        this.clock = clock;
    }

    Measured measure() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            Instant now = clock.instant();
            Reading before = latest;
            if (before == null || isOlder(before, now, STALE)) {
                before = source.apply(now);
                Thread.sleep(FIRST_WINDOW); // use is a difference in time
                earlier = before;
                latest = source.apply(clock.instant());
            } else if (isOlder(before, now, FRESH)) {
                Reading next = source.apply(now);
                earlier = before;
                latest = next;
            }
            Reading from = Optional.ofNullable(earlier).orElseThrow();
            Reading to = Optional.ofNullable(latest).orElseThrow();
            return new Measured(to.at(), Duration.between(from.at(), to.at()), to.since(from));
        } finally {
            lock.unlock();
        }
    }

    /** Also after the clock was put back. */
    private static boolean isOlder(Reading reading, Instant now, Duration age) {
        return reading.at().plus(age).isBefore(now) || reading.at().isAfter(now);
    }
}
