package io.kvorum.status.workload;

import io.kvorum.client.objects.HelmFailure;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import tools.jackson.databind.JsonNode;

/** Finds the HelmCharts whose Job does not succeed. Such a Job usually keeps retrying, and so never counts as failed. Thread-safe. */
public final class HelmChartMonitor {
    private static final Duration GRACE = Duration.ofMinutes(3);
    private static final String CHART = "helmcharts.helm.cattle.io/chart";

    private final Callable<List<Optional<String>>> jobs;
    private final Callable<List<Optional<HelmFailure>>> failures;
    private final GracePeriod unfinished;

    public HelmChartMonitor(ObjectSource objects, LongSupplier nanoTime) {
        this.jobs = objects.summaries("batch", "jobs", "", HelmChartMonitor::ifUnfinished);
        this.failures = objects.summaries(
                "", "pods", "", pod -> pod.at("/metadata/labels").has(CHART) ? HelmFailure.of(pod) : Optional.empty());
        this.unfinished = new GracePeriod(GRACE, nanoTime);
    }

    public List<HealthProblem> check() throws Exception {
        Set<String> found = new HashSet<>();
        jobs.call().forEach(job -> job.ifPresent(found::add));
        List<String> overdue = List.copyOf(unfinished.overdue(found));
        List<Optional<HelmFailure>> known = overdue.isEmpty() ? List.of() : failures.call();
        return overdue.stream()
                .map(job -> ProblemKind.HELM_CHART_FAILED.of(
                        job,
                        "The Job %s of a HelmChart has not succeeded within %d minutes.%s"
                                .formatted(job, GRACE.toMinutes(), lastFailure(job, known))))
                .toList();
    }

    private static String lastFailure(String job, List<Optional<HelmFailure>> known) {
        return known.stream()
                .flatMap(Optional::stream)
                .filter(failure -> failure.job().equals(job))
                .max(Comparator.comparing(HelmFailure::time))
                .map(failure -> " " + failure.text())
                .orElse("");
    }

    private static Optional<String> ifUnfinished(JsonNode job) {
        JsonNode metadata = job.path("metadata");
        return metadata.path("labels").has(CHART) && job.at("/status/succeeded").asInt(0) == 0
                ? Optional.of(metadata.path("namespace").asString("") + "/"
                        + metadata.path("name").asString(""))
                : Optional.empty();
    }
}
