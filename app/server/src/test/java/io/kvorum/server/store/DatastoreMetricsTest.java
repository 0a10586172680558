package io.kvorum.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.sql.SqlSettings;
import io.kvorum.sql.SqlStore;
import io.kvorum.sql.endpoint.Datastore;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatastoreMetricsTest {
    @TempDir
    Path directory;

    private static Map<String, Double> read(PrometheusRegistry registry) {
        return registry.scrape().stream()
                .map(GaugeSnapshot.class::cast)
                .filter(gauge -> !gauge.getDataPoints().isEmpty())
                .collect(Collectors.toMap(
                        gauge -> gauge.getMetadata().getName(),
                        gauge -> gauge.getDataPoints().getFirst().getValue()));
    }

    @Test
    void sizeAndCompactionLagAreReported() {
        PrometheusRegistry registry = new PrometheusRegistry();
        SqlStore store = SqlStore.open(Datastore.defaultIn(directory), SqlSettings.DEFAULT, InstantSource.system());
        DatastoreMetrics.register(store, registry);

        assertThat(read(registry))
                .hasEntrySatisfying(
                        "kvorum_datastore_size_bytes",
                        bytes -> assertThat(bytes).isPositive())
                .containsEntry("kvorum_datastore_compaction_lag_revisions", 0.0);

        store.close();
        assertThat(read(registry)).isEmpty();
    }
}
