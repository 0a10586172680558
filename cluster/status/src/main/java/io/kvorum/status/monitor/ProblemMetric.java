package io.kvorum.status.monitor;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.status.ClusterStatus;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Exports the problems of the last status, so that a scrape never waits for other servers. Thread-safe. */
public final class ProblemMetric {
    /** The label values of each series. */
    private volatile List<List<String>> series = List.of();

    public ProblemMetric(PrometheusRegistry registry) {
        GaugeWithCallback.builder()
                .name("kvorum_problem")
                .help("1 for each problem and each piece of advice in this server's status that is not acknowledged.")
                .labelNames("kind", "object", "severity")
                .callback(gauge -> series.forEach(labels -> gauge.call(1, labels.toArray(String[]::new))))
                .register(registry);
    }

    public void update(ClusterStatus status) {
        series = Stream.concat(status.problemDetails().stream(), status.advice().stream())
                .map(ProblemMetric::labels)
                .distinct()
                .toList();
    }

    private static List<String> labels(HealthProblem problem) {
        return List.of(
                problem.kind(), problem.object(), problem.severity().name().toLowerCase(Locale.ROOT));
    }
}
