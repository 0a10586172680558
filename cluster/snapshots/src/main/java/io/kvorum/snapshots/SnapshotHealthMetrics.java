package io.kvorum.snapshots;

import io.kvorum.snapshots.RestoreTestResult.Outcome;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** Exports the values of {@link SnapshotHealth}, which survive a restart. They are read at each scrape. */
final class SnapshotHealthMetrics {
    private SnapshotHealthMetrics() {}

    static void register(SnapshotMonitor monitor, PrometheusRegistry registry) {
        gauge(
                registry,
                "kvorum_etcd_snapshot_last_success_timestamp_seconds",
                "Time at which this server's newest verified snapshot was taken; 0 if there is none.",
                () -> Optional.of(secondsOrZero(monitor.local())));
        gauge(
                registry,
                "kvorum_etcd_snapshot_last_upload_timestamp_seconds",
                "Time at which this server's newest snapshot in S3 was taken; 0 if there is none, absent without --etcd-s3.",
                () -> monitor.isS3Enabled() ? Optional.of(secondsOrZero(monitor.s3())) : Optional.empty());
        gauge(
                registry,
                "kvorum_etcd_snapshot_interval_seconds",
                "Longest time between two scheduled snapshots; absent if they are disabled.",
                () -> monitor.interval().map(Duration::toSeconds));
        gauge(
                registry,
                "kvorum_etcd_snapshot_restore_test_timestamp_seconds",
                "Time of the last restore test; absent before the first.",
                () -> monitor.restoreTest().map(test -> test.time().getEpochSecond()));
        GaugeWithCallback.builder()
                .name("kvorum_etcd_snapshot_restore_test_result")
                .help("1 for the result of the last restore test (passed, failed or skipped), and 0 for the others.")
                .labelNames("result")
                .callback(gauge -> monitor.restoreTest().ifPresent(test -> {
                    for (Outcome each : Outcome.values()) {
                        gauge.call(each == test.outcome() ? 1 : 0, each.name().toLowerCase(Locale.ROOT));
                    }
                }))
                .register(registry);
    }

    private static long secondsOrZero(Optional<Instant> time) {
        return time.map(Instant::getEpochSecond).orElse(0L);
    }

    private static void gauge(PrometheusRegistry registry, String name, String help, Supplier<Optional<Long>> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(gauge -> value.get().ifPresent(number -> gauge.call(number.doubleValue())))
                .register(registry);
    }
}
