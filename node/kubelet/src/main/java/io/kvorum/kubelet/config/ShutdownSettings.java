package io.kvorum.kubelet.config;

import static io.kvorum.kubelet.config.KubeletOptions.SHUTDOWN_GRACE_PERIOD;
import static io.kvorum.kubelet.config.KubeletOptions.SHUTDOWN_GRACE_PERIOD_BY_POD_PRIORITY;
import static io.kvorum.kubelet.config.KubeletOptions.SHUTDOWN_GRACE_PERIOD_CRITICAL_PODS;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The time that pods get to stop when the host shuts down.
 *
 * @param periods the grace periods, keyed by the lowest pod priority that each applies to; empty if graceful node shutdown is disabled
 * @param isConfigured true if the administrator set the periods, which selects upstream's behaviour in all details
 */
public record ShutdownSettings(SortedMap<Integer, Duration> periods, boolean isConfigured) {
    /** The priority of system-cluster-critical. */
    private static final int CRITICAL_PRIORITY = 2_000_000_000;

    public static final ShutdownSettings DEFAULT = new ShutdownSettings(
            periods(SHUTDOWN_GRACE_PERIOD.defaultValue(), SHUTDOWN_GRACE_PERIOD_CRITICAL_PODS.defaultValue()), false);

    public ShutdownSettings {
        periods = Collections.unmodifiableSortedMap(new TreeMap<>(periods));
    }

    /** @param critical the last part of the total, which is for critical pods */
    public static ShutdownSettings of(Duration total, Duration critical) {
        return new ShutdownSettings(total.isZero() ? new TreeMap<>() : periods(total, critical), true);
    }

    static ShutdownSettings of(KubeletSettings settings) {
        Duration total = zeroIfUnset(SHUTDOWN_GRACE_PERIOD, settings);
        Duration critical = zeroIfUnset(SHUTDOWN_GRACE_PERIOD_CRITICAL_PODS, settings);
        SortedMap<Integer, Duration> byPriority = settings.get(SHUTDOWN_GRACE_PERIOD_BY_POD_PRIORITY);
        if (!byPriority.isEmpty()) {
            if (!total.isZero()) {
                throw settings.invalid(SHUTDOWN_GRACE_PERIOD, "omitted when shutdownGracePeriodByPodPriority is set");
            }
            return new ShutdownSettings(byPriority, true);
        }
        if (total.isNegative()) {
            throw settings.invalid(SHUTDOWN_GRACE_PERIOD, "0s or more");
        }
        if (critical.isNegative() || critical.compareTo(total) > 0) {
            throw settings.invalid(SHUTDOWN_GRACE_PERIOD_CRITICAL_PODS, "between 0s and shutdownGracePeriod");
        }
        return settings.isSet(SHUTDOWN_GRACE_PERIOD) ? of(total, critical) : DEFAULT;
    }

    private static Duration zeroIfUnset(KubeletOption<Duration> option, KubeletSettings settings) {
        return settings.isSet(option) ? settings.get(option) : Duration.ZERO;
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
