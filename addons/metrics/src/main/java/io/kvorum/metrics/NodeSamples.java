package io.kvorum.metrics;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The last two samples of one node, scraped on demand. Thread-safe. */
final class NodeSamples {
    /** The maximum age of a response, and the minimum interval between scrapes of a node. */
    private static final Duration FRESH = Duration.ofSeconds(10);
    /** The maximum age of a sample that is still used. */
    private static final Duration STALE = Duration.ofMinutes(2);

    private static final Duration FIRST_WINDOW = Duration.ofSeconds(1);

    /** @param window the measured interval, which ends at {@code at} */
    record Measured(Instant at, Duration window, Map<String, Usage> usage) {}

    private final Function<Instant, ResourceSample> source;
    private final InstantSource clock;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable ResourceSample earlier;
    private @Nullable ResourceSample latest;

    /** @param source scrapes the node; a failure is thrown */
    NodeSamples(Function<Instant, ResourceSample> source, InstantSource clock) {
        this.source = source;
        this.clock = clock;
    }

    Measured measure() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            Instant now = clock.instant();
            ResourceSample before = latest;
            if (before == null || isOlder(before, now, STALE)) {
                before = source.apply(now);
                Thread.sleep(FIRST_WINDOW); // CPU usage needs two samples
                earlier = before;
                latest = source.apply(clock.instant());
            } else if (isOlder(before, now, FRESH)) {
                ResourceSample next = source.apply(now);
                earlier = before;
                latest = next;
            }
            ResourceSample from = Optional.ofNullable(earlier).orElseThrow();
            ResourceSample to = Optional.ofNullable(latest).orElseThrow();
            return new Measured(to.at(), Duration.between(from.at(), to.at()), to.since(from));
        } finally {
            lock.unlock();
        }
    }

    /** Returns true if the sample is older than the given age, or if the clock was set back since the sample. */
    private static boolean isOlder(ResourceSample reading, Instant now, Duration age) {
        return reading.at().plus(age).isBefore(now) || reading.at().isAfter(now);
    }
}
