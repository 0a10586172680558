package io.kvorum.server.store;

import io.kvorum.engine.defrag.MemberDefragmenter;
import io.kvorum.sql.FileShrinker;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Metrics of the automatic defragmentation of embedded etcd and SQLite. */
final class DefragmentationMetrics {
    private DefragmentationMetrics() {}

    static void register(MemberDefragmenter defragmenter, PrometheusRegistry registry) {
        register(
                counter -> {
                    counter.call((double) defragmenter.successes(), "success");
                    counter.call((double) defragmenter.failures(), "error");
                },
                defragmenter::reclaimedBytes,
                registry);
    }

    /** Registers the metrics for SQLite. SQLite has no failed runs, because a failed step is retried within the run. */
    static void register(FileShrinker shrinker, PrometheusRegistry registry) {
        register(counter -> counter.call((double) shrinker.runs(), "success"), shrinker::reclaimedBytes, registry);
    }

    private static void register(
            Consumer<CounterWithCallback.Callback> runs, LongSupplier reclaimedBytes, PrometheusRegistry registry) {
        CounterWithCallback.builder()
                .name("kvorum_datastore_defragmentations_total")
                .help("Number of automatic defragmentations of this server's database, by result.")
                .labelNames("result")
                .callback(runs)
                .register(registry);
        CounterWithCallback.builder()
                .name("kvorum_datastore_defragmentation_reclaimed_bytes_total")
                .help("Disk space that automatic defragmentation has released, in bytes.")
                .callback(counter -> counter.call((double) reclaimedBytes.getAsLong()))
                .register(registry);
    }
}
