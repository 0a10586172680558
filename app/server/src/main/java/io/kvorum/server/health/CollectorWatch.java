package io.kvorum.server.health;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a process that does nothing but collect garbage, so that its service manager restarts it. The JVM exits only if an allocation
 * fails, which does not happen while each collection frees a little. Not thread-safe.
 */
final class CollectorWatch {
    private static final Logger LOG = LoggerFactory.getLogger(CollectorWatch.class);
    private static final long LIMIT_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final int PERCENT = 90;

    /** A process that was suspended during a collection has a long one, but not many. */
    private static final int MIN_COLLECTIONS = 10;

    /** The exit code of the JVM after an OutOfMemoryError. */
    private static final int EXIT_CODE = 3;

    record Sample(long millis, long collectingMillis, long collections) {}

    private @Nullable Sample last;
    /** The sample after which the collector has been busy. */
    private @Nullable Sample first;

    void check() {
        long collectingMillis = 0;
        long collections = 0;
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            collectingMillis += collector.getCollectionTime();
            collections += collector.getCollectionCount();
        }
        if (isStuck(new Sample(System.nanoTime() / 1_000_000, collectingMillis, collections))) {
            try {
                LOG.atError().log("the heap is full, and the process has only collected garbage for a minute; exiting");
            } finally {
                Runtime.getRuntime().halt(EXIT_CODE); // An orderly shutdown needs memory.
            }
        }
    }

    boolean isStuck(Sample now) {
        Sample before = last;
        last = now;
        if (before == null
                || first == null
                || 100 * (now.collectingMillis() - before.collectingMillis())
                        < PERCENT * (now.millis() - before.millis())) {
            first = now;
        }
        return now.millis() - first.millis() >= LIMIT_MILLIS
                && now.collections() - first.collections() >= MIN_COLLECTIONS;
    }
}
