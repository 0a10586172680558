package io.kvorum.snapshots;

import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.s3.BucketSnapshot;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;

/** Snapshot metrics, with K3s's names. Thread-safe. */
public final class SnapshotMetrics implements SnapshotObserver {
    private static final double[] SECONDS = {0.1, 0.5, 1, 2, 5, 10, 30, 60, 120, 300};

    private final Histogram local;
    private final Histogram bucket;
    private final Gauge lastBytes;

    public SnapshotMetrics(PrometheusRegistry registry) {
        local = duration(
                registry,
                "k3s_etcd_snapshot_save_local_duration_seconds",
                "Time taken to save and verify a snapshot on this server.");
        bucket = duration(
                registry,
                "k3s_etcd_snapshot_save_s3_duration_seconds",
                "Time taken to upload a snapshot to S3 and verify it.");
        lastBytes = gauge(registry, "kvorum_etcd_snapshot_last_size_bytes", "Size of the last snapshot.");
    }

    private static Histogram duration(PrometheusRegistry registry, String name, String help) {
        return Histogram.builder()
                .name(name)
                .help(help)
                .labelNames("status")
                .classicUpperBounds(SECONDS)
                .register(registry);
    }

    private static Gauge gauge(PrometheusRegistry registry, String name, String help) {
        return Gauge.builder().name(name).help(help).register(registry);
    }

    @Override
    public void saved(SavedSnapshot snapshot, Duration took) {
        local.labelValues("success").observe(seconds(took));
        lastBytes.set((double) snapshot.sizeBytes());
    }

    @Override
    public void failed(FailedSnapshot failed, Duration took) {
        local.labelValues("error").observe(seconds(took));
    }

    @Override
    public void uploaded(BucketSnapshot copy, Duration took) {
        bucket.labelValues("success").observe(seconds(took));
    }

    @Override
    public void uploadFailed(FailedSnapshot failed, Duration took) {
        bucket.labelValues("error").observe(seconds(took));
    }

    private static double seconds(Duration took) {
        return took.toNanos() / 1e9;
    }
}
