package io.kvorum.server.store;

import io.kvorum.sql.DatabaseStatus;
import io.kvorum.sql.SqlStore;
import io.kvorum.store.StoreException;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.function.ToDoubleFunction;

/** Metrics of a SQL datastore, which are queried at each scrape. */
final class DatastoreMetrics {
    private DatastoreMetrics() {}

    static void register(SqlStore store, PrometheusRegistry registry) {
        register(
                "kvorum_datastore_size_bytes",
                "Size of the datastore's database on disk, in bytes.",
                store,
                DatabaseStatus::sizeBytes,
                registry);
        register(
                "kvorum_datastore_compaction_lag_revisions",
                "Number of compacted revisions that have not been deleted from the database yet.",
                store,
                DatabaseStatus::compactionLag,
                registry);
        register(
                GaugeWithCallback.builder()
                        .name("apiserver_storage_size_bytes")
                        .help("Size of the datastore's database on disk, in bytes.")
                        .constLabels(Labels.of("storage_cluster_id", "etcd-0")),
                store,
                DatabaseStatus::sizeBytes,
                registry);
    }

    private static void register(
            String name, String help, SqlStore store, ToDoubleFunction<DatabaseStatus> figure, PrometheusRegistry to) {
        register(GaugeWithCallback.builder().name(name).help(help), store, figure, to);
    }

    private static void register(
            GaugeWithCallback.Builder builder,
            SqlStore store,
            ToDoubleFunction<DatabaseStatus> figure,
            PrometheusRegistry to) {
        builder.callback(gauge -> {
                    try {
                        gauge.call(figure.applyAsDouble(store.databaseStatus()));
                    } catch (StoreException e) {
                        // Report no value rather than a stale one.
                    }
                })
                .register(to);
    }
}
