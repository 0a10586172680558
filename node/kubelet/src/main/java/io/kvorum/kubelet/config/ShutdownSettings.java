package io.kvorum.kubelet.config;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The time that pods get to stop when the host shuts down.
 *
 * @param periods by the lowest pod priority that each applies to; empty if graceful node shutdown is disabled
 * @param isConfigured true if the administrator set the periods, which selects upstream's behaviour in all details
 */
public record ShutdownSettings(SortedMap<Integer, Duration> periods, boolean isConfigured) {
    /** The priority of system-cluster-critical. */
    private static final int CRITICAL_PRIORITY = 2_000_000_000;

    public static final ShutdownSettings DEFAULT =
            new ShutdownSettings(periods(Duration.ofSeconds(30), Duration.ofSeconds(10)), false);

    public ShutdownSettings {
        periods = Collections.unmodifiableSortedMap(new TreeMap<>(periods));
    }

    /** @param critical the last part of the total, which is for critical pods */
    public static ShutdownSettings of(Duration total, Duration critical) {
        return new ShutdownSettings(total.isZero() ? new TreeMap<>() : periods(total, critical), true);
    }

    private static SortedMap<Integer, Duration> periods(Duration total, Duration critical) {
        return new TreeMap<>(Map.of(0, total.minus(critical), CRITICAL_PRIORITY, critical));
    }

    public boolean isEnabled() {
        return !periods.isEmpty();
    }

    public Duration total() {
        return periods.values().stream().reduce(Duration.ZERO, Duration::plus);
    }
}
