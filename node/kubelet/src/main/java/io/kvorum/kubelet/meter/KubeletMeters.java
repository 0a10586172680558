package io.kvorum.kubelet.meter;

import io.kvorum.model.metrics.Buckets;

/** The measurements that the kubelet's components record while they work, with upstream's labels and buckets. Thread-safe. */
public record KubeletMeters(
        RuntimeCallMeters runtimeCalls,
        Histograms podStarts,
        Histograms podSyncs,
        Histograms relists,
        Histograms relistIntervals,
        Histograms cgroupOperations,
        VolumeMeters volumes,
        Counters evictions) {
    private static final Buckets POD_START_BOUNDS = Buckets.of(
            0.5, 1.0, 2.0, 3.0, 4.0, 5.0, 6.0, 8.0, 10.0, 20.0, 30.0, 45.0, 60.0, 120.0, 180.0, 240.0, 300.0, 360.0,
            480.0, 600.0, 900.0, 1200.0, 1800.0, 2700.0, 3600.0);

    /** @param runtimeCalls belongs to the runtime, which starts before the kubelet */
    public static KubeletMeters create(RuntimeCallMeters runtimeCalls) {
        return new KubeletMeters(
                runtimeCalls,
                new Histograms(POD_START_BOUNDS),
                new Histograms(Buckets.DEFAULT_SECONDS, "operation_type"),
                new Histograms(Buckets.DEFAULT_SECONDS),
                new Histograms(Buckets.DEFAULT_SECONDS),
                new Histograms(Buckets.DEFAULT_SECONDS, "operation_type"),
                new VolumeMeters(),
                new Counters());
    }
}
