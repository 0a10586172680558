package io.kvorum.status.monitor;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.status.Acknowledgement;
import io.kvorum.status.Acknowledgements;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.StatusService;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the status regularly, for the metric, the history and the log, and removes acknowledgements that have ended. Thread-safe. */
public final class HealthMonitor implements ServerComponent {
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);
    private static final Duration INTERVAL = Duration.ofSeconds(30);
    /** Fifteen minutes, which is longer than a restarted node needs to find any of its problems again. */
    private static final int MAX_UNUSED_ROUNDS = 30;

    private final StatusService service;
    private final HealthHistory history;
    private final ProblemMetric metric;
    /** The number of consecutive rounds in which each acknowledgement has covered no problem. */
    private final Map<String, Integer> unusedRounds = new HashMap<>();

    private final BackgroundTask task = BackgroundTask.named("health-monitor")
            .after(INTERVAL)
            .every(INTERVAL)
            .backoff(INTERVAL, INTERVAL)
            .expecting(IOException.class, UncheckedIOException.class)
            .build(this::collect);

    public HealthMonitor(StatusService service, HealthHistory history, ProblemMetric metric) {
        this.service = service;
        this.history = history;
        this.metric = metric;
    }

    @Override
    public String name() {
        return "health monitor";
    }

    @Override
    public List<Route> routes() {
        return List.of();
    }

    @Override
    public void start() {
        task.start();
    }

    private void collect() throws IOException {
        ClusterStatus status = service.status();
        metric.update(status);
        if (history.record(status)) {
            LOG.atInfo()
                    .addKeyValue("status", status.health().name().toLowerCase(Locale.ROOT))
                    .addKeyValue(
                            "reason",
                            status.problemDetails().stream()
                                    .map(HealthProblem::id)
                                    .collect(Collectors.joining(",")))
                    .log("the cluster's health has changed");
        }
        history.save();
        if (status.quorum().isPresent()) {
            removeUnused(service.acknowledgements(), status);
        }
    }

    /** Without this, an acknowledgement would hide the next occurrence of its problem. */
    private void removeUnused(Acknowledgements acknowledgements, ClusterStatus status) throws IOException {
        Set<String> unused =
                acknowledgements.list().stream().map(Acknowledgement::id).collect(Collectors.toSet());
        status.acknowledged().forEach(problem -> unused.remove(problem.id()));
        unusedRounds.keySet().retainAll(unused);
        unused.removeIf(id -> unusedRounds.merge(id, 1, Integer::sum) < MAX_UNUSED_ROUNDS);
        if (!unused.isEmpty()) {
            acknowledgements.remove(unused);
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
