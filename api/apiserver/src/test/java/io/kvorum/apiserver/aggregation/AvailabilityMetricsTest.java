package io.kvorum.apiserver.aggregation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.metrics.MetricFamilies;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class AvailabilityMetricsTest {
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final AvailabilityMetrics metrics = new AvailabilityMetrics(new MetricFamilies(registry));

    @Test
    void onlyAChangeFromAvailableIsAnOutage() {
        metrics.changed(service("False", "ServiceNotFound"));
        metrics.changed(service("True", "Passed"));
        metrics.changed(service("False", "MissingEndpoints"));
        metrics.changed(service("False", "MissingEndpoints"));

        assertThat(samples())
                .containsExactlyInAnyOrder(
                        "aggregator_unavailable_apiservice{name=\"v1.example.com\"} 1.0",
                        "aggregator_unavailable_apiservice_total{name=\"v1.example.com\",reason=\"MissingEndpoints\"} 1.0");
    }

    @Test
    void metricSeriesAreRemovedWithTheirApiService() {
        metrics.changed(service("False", "MissingEndpoints"));
        metrics.replaced(List.of());

        assertThat(samples()).isEmpty();
    }

    private List<String> samples() {
        return PrometheusTextFormatWriter.create()
                .toDebugString(registry.scrape())
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    private static ObjectNode service(String status, String reason) {
        ObjectNode service = Tree.object();
        service.putObject("metadata").put("name", "v1.example.com");
        service.putObject("status")
                .putArray("conditions")
                .addObject()
                .put("type", "Available")
                .put("status", status)
                .put("reason", reason);
        return service;
    }
}
