package io.kvorum.kubelet.server.metrics;

import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.meter.Counters;
import io.kvorum.kubelet.meter.KubeletMeters;
import io.kvorum.kubelet.meter.RuntimeCallMeters;
import io.kvorum.kubelet.meter.VolumeMeters;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The metrics of the kubelet's work: pod syncs, runtime calls, cgroups, volumes, evictions and certificates. Thread-safe. */
public final class OperationMetrics {
    private final KubeletMeters meters;
    private final KubeletConfig.Monitoring monitoring;
    private final InstantSource clock;

    public OperationMetrics(KubeletMeters meters, KubeletConfig.Monitoring monitoring, InstantSource clock) {
        this.meters = meters;
        this.monitoring = monitoring;
        this.clock = clock;
    }

    void addTo(MetricsText text) {
        text.add("kubelet_pod_start_duration_seconds", meters.podStarts())
                .add("kubelet_pod_worker_duration_seconds", meters.podSyncs())
                .add("kubelet_pleg_relist_duration_seconds", meters.relists())
                .add("kubelet_pleg_relist_interval_seconds", meters.relistIntervals())
                .add("kubelet_cgroup_manager_duration_seconds", meters.cgroupOperations());
        counters(text, "kubelet_evictions", "eviction_signal", meters.evictions());
        runtimeCalls(text, meters.runtimeCalls());
        volumes(text, meters.volumes());
        certificates(text);
    }

    private static void runtimeCalls(MetricsText text, RuntimeCallMeters calls) {
        calls.durations().series().forEach(series -> {
            text.add("kubelet_runtime_operations_duration_seconds", series);
            text.add("kubelet_runtime_operations_total", series.labels(), series.count());
        });
        counters(text, "kubelet_runtime_operations_errors_total", "operation_type", calls.failures());
    }

    private static void counters(MetricsText text, String name, String label, Counters counters) {
        counters.values().forEach((value, count) -> text.add(name, new TreeMap<>(Map.of(label, value)), count));
    }

    private static void volumes(MetricsText text, VolumeMeters volumes) {
        text.add("storage_operation_duration_seconds", volumes.operations());
        volumes.totals()
                .forEach((plugin, totals) -> text.add(
                                "volume_manager_total_volumes",
                                volumeLabels(plugin, "actual_state_of_world"),
                                totals.mounted())
                        .add(
                                "volume_manager_total_volumes",
                                volumeLabels(plugin, "desired_state_of_world"),
                                totals.desired()));
    }

    private static SortedMap<String, String> volumeLabels(String plugin, String state) {
        return new TreeMap<>(Map.of("plugin_name", plugin, "state", state));
    }

    private void certificates(MetricsText text) {
        SortedMap<String, String> none = new TreeMap<>();
        KubeletConfig.CertificateState client = monitoring.client().get();
        KubeletConfig.CertificateState serving = monitoring.serving().get();
        text.add("kubelet_certificate_manager_client_ttl_seconds", none, secondsLeft(client))
                .add("kubelet_certificate_manager_server_ttl_seconds", none, secondsLeft(serving))
                .add("kubelet_certificate_manager_client_expiration_renew_errors", none, client.renewalFailures())
                .add("kubelet_server_expiration_renew_errors", none, serving.renewalFailures());
    }

    private long secondsLeft(KubeletConfig.CertificateState certificate) {
        return Duration.between(clock.instant(), certificate.expiry()).toSeconds();
    }
}
