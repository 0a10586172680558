package io.kvorum.status.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.monitor.HealthHistory.Change;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HealthViewsTest {
    private static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");
    private static final HealthProblem LOW = ProblemKind.MEMORY_LOW.of("a", "low");

    @TempDir
    private Path directory;

    @Test
    void changesSurviveARestartForADay() {
        var history = new HealthHistory(directory.resolve("history"));
        history.record(status());
        history.record(status(LOW));
        history.record(status(LOW.withMessage("lower")));
        history.save();

        var restarted = new HealthHistory(directory.resolve("history"));
        restarted.record(status(LOW));

        assertThat(restarted.changes(NOW))
                .extracting(Change::health, Change::first, Change::problems)
                .containsExactly(
                        tuple("degraded", true, List.of(LOW)),
                        tuple("degraded", false, List.of(LOW)),
                        tuple("healthy", true, List.of()));
        assertThat(restarted.changes(NOW.plus(Duration.ofHours(25)))).isEmpty();
    }

    @Test
    void damagedFileIsAnEmptyHistory() throws IOException {
        assertThat(new HealthHistory(Files.writeString(directory.resolve("history"), "[{\"time\": 1")).changes(NOW))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(ProblemKind.class)
    void everyKindOfProblemIsExported(ProblemKind kind) {
        var registry = new PrometheusRegistry();
        new ProblemMetric(registry).update(status(kind.of("a", "first"), kind.of("a", "second")));

        assertThat(registry.scrape().get(0).getDataPoints())
                .singleElement()
                .satisfies(point -> assertThat(point.getLabels().get("kind")).isEqualTo(kind.id()));
    }

    private static ClusterStatus status(HealthProblem... problems) {
        return new ClusterStatus(
                NOW,
                "a",
                ClusterStatus.Health.of(List.of(problems)),
                List.of(problems),
                new ClusterStatus.Quorum(true, "a", 1, 1, 0),
                List.of(),
                List.of(),
                new ClusterStatus.Datastore("etcd", null, null),
                new ClusterStatus.Snapshots(null, null, null),
                null,
                null);
    }
}
