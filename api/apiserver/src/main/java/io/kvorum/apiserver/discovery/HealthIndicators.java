package io.kvorum.apiserver.discovery;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;

/** Exports health check results as SLI metrics under upstream's names. Thread-safe. */
final class HealthIndicators {
    private final List<HealthPage> pages;
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final Gauge latest = Gauge.builder()
            .name("kubernetes_healthcheck")
            .help("Whether the health check passed at the time of this scrape.")
            .labelNames("name", "type")
            .register(registry);
    private final Counter total = Counter.builder()
            .name("kubernetes_healthchecks_total")
            .help("Health checks run for this endpoint, by result.")
            .labelNames("name", "status", "type")
            .register(registry);

    HealthIndicators(List<HealthPage> pages) {
        this.pages = List.copyOf(pages);
    }

    /** Runs every check and returns the metrics. */
    MetricSnapshots scrape() {
        for (HealthPage page : pages) {
            for (HealthCheck check : page.known()) {
                boolean isWell = check.failure().get().isEmpty();
                latest.labelValues(check.name(), page.name()).set(isWell ? 1 : 0);
                total.labelValues(check.name(), isWell ? "success" : "error", page.name())
                        .inc();
            }
        }
        return registry.scrape();
    }
}
