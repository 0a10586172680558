package io.kvorum.site;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.site.NodeReport.State;
import io.kvorum.site.Rollout.Phase;
import io.kvorum.status.workload.WorkloadVersion;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Decides the next step of a {@link Rollout}. A new leader measures all times anew. Deterministic, and not thread-safe. */
public final class RolloutSteps {
    private static final Duration RESPONSE_LIMIT = Duration.ofMinutes(3);
    private static final Duration PREPARATION_LIMIT = Duration.ofHours(24);

    /** Longer than a node waits before it returns by itself. */
    private static final Duration NODE_LIMIT = Duration.ofMinutes(8);

    /** The total time for which a step may have new problems. */
    private static final Duration TOLERANCE = Duration.ofMinutes(1);

    /** The checks whose problems a restart does not cause, or that a change of settings causes on purpose. */
    private static final Set<String> UNRELATED_CHECKS = Set.of("backups", "snapshot", "certificate", "flags");

    /** An upgrade may be the remedy for the first two, and does not depend on the others. */
    private static final List<ProblemKind> NO_OBSTACLES = List.of(
            ProblemKind.UPGRADE_FAILED,
            ProblemKind.NODE_ROLLED_BACK,
            ProblemKind.SITE_NOT_RESTORED,
            ProblemKind.TOKEN_COPY_MISSING,
            ProblemKind.BACKUP_TARGET_SHARED);

    /** Bounds the size of the record. */
    private static final int MAX_WORKLOADS = 2000;

    private final Duration healthPeriod;
    private String step = "";
    private Duration startedAt = Duration.ZERO;
    private Duration observedAt = Duration.ZERO;
    private Duration healthyFor = Duration.ZERO;
    private Duration worseFor = Duration.ZERO;

    /** @param healthPeriod the time for which the site must be healthy after each node's restart */
    public RolloutSteps(Duration healthPeriod) {
        this.healthPeriod = healthPeriod;
    }

    /** Returns the problems that keep an upgrade from starting. The failure of an earlier change does not, nor does one that a tenant can cause. */
    static List<HealthProblem> obstacles(List<HealthProblem> problems) {
        return problems.stream()
                .filter(each -> NO_OBSTACLES.stream().noneMatch(each::is))
                .filter(each -> ProblemKind.find(each.kind())
                        .filter(ProblemKind::namesTenants)
                        .isEmpty())
                .toList();
    }

    /** @param now a monotonic time */
    public Rollout next(
            Rollout rollout,
            List<HealthProblem> problems,
            List<WorkloadVersion> workloads,
            boolean isWindowOpen,
            Duration now) {
        Rollout next = advance(rollout, worse(rollout, problems, workloads), isWindowOpen, now);
        // The first step records the workloads, and a later one only if the record has none.
        return next.phase() == Phase.SWITCHING && next.workloads().isEmpty()
                ? next.watching(workloads.stream()
                        .filter(WorkloadVersion::isAvailable)
                        .limit(MAX_WORKLOADS)
                        .map(WorkloadVersion::mark)
                        .toList())
                : next;
    }

    private Rollout advance(Rollout rollout, Optional<HealthProblem> worse, boolean isWindowOpen, Duration now) {
        String current = "%s %s %d".formatted(rollout.id(), rollout.phase(), rollout.position());
        if (!current.equals(step)) {
            step = current;
            startedAt = now;
            observedAt = now;
            healthyFor = Duration.ZERO;
            worseFor = Duration.ZERO;
        }
        Duration interval = now.minus(observedAt);
        observedAt = now;
        Duration elapsed = now.minus(startedAt);
        return switch (rollout.phase()) {
            case PREPARING ->
                failure(rollout).orElseGet(() -> prepare(rollout, worse, isWindowOpen, elapsed, interval));
            case SWITCHING -> failure(rollout).orElseGet(() -> observe(rollout, worse, elapsed, interval));
            case RETURNING -> awaitReturn(rollout, elapsed);
            case DONE, FAILED, CANCELLED -> rollout;
        };
    }

    private static Optional<Rollout> failure(Rollout rollout) {
        return rollout.reports().keySet().stream()
                .sorted()
                .flatMap(node -> rollout
                        .report(node)
                        .filter(report -> report.state().isFailure())
                        .map(report -> rollout.failing(
                                "on %s, %s".formatted(node, report.message()), report.state() == State.REJECTED))
                        .stream())
                .findFirst();
    }

    private static Optional<HealthProblem> worse(
            Rollout rollout, List<HealthProblem> problems, List<WorkloadVersion> workloads) {
        Set<String> marks = Set.copyOf(rollout.workloads());
        List<WorkloadVersion> unchanged = workloads.stream()
                .filter(workload -> marks.contains(workload.mark()))
                .toList();
        Stream<HealthProblem> ofWorkloads = problems.stream()
                .filter(problem -> unchanged.stream().anyMatch(workload -> affects(problem, workload, rollout)));
        Stream<HealthProblem> ofSite = obstacles(problems).stream()
                .filter(problem -> !rollout.baseline().contains(problem.id())
                        && !rollout.planned().causes(problem))
                .filter(problem -> ProblemKind.find(problem.kind())
                        .filter(kind -> UNRELATED_CHECKS.contains(kind.check()))
                        .isEmpty());
        return Stream.concat(ofSite, ofWorkloads).max(Comparator.comparing(HealthProblem::severity));
    }

    private static boolean affects(HealthProblem problem, WorkloadVersion workload, Rollout rollout) {
        return problem.is(ProblemKind.WORKLOAD_UNAVAILABLE)
                ? problem.object().equals(workload.path())
                : (problem.is(ProblemKind.VOLUME_DEGRADED) || problem.is(ProblemKind.VOLUME_UNAVAILABLE))
                        && workload.claims().contains(problem.object())
                        && !rollout.baseline().contains(problem.id())
                        && rollout.planned().restarting().isEmpty();
    }

    private Rollout prepare(
            Rollout rollout, Optional<HealthProblem> worse, boolean isWindowOpen, Duration elapsed, Duration interval) {
        for (String node : rollout.nodes()) {
            if (rollout.report(node).isEmpty() && elapsed.compareTo(RESPONSE_LIMIT) > 0) {
                return rollout.failing(node + " does not respond", false);
            }
        }
        if (!rollout.nodes().stream().allMatch(node -> rollout.has(node, State.PREPARED, State.UNCHANGED))) {
            return elapsed.compareTo(PREPARATION_LIMIT) > 0
                    ? rollout.failing("the download has taken a day", false)
                    : rollout;
        }
        if (rollout.change().scheduled() && !isWindowOpen) {
            return rollout.at(
                    Phase.CANCELLED, 0, "the download has ended after the upgrade window; the next window uses it");
        }
        if (worse.isEmpty()) {
            return rollout.at(Phase.SWITCHING, 0, "");
        }
        worseFor = worseFor.plus(interval);
        return worseFor.compareTo(NODE_LIMIT) > 0
                ? rollout.failing("the site is not healthy: " + worse.get().message(), false)
                : waitingFor(rollout, worse);
    }

    private Rollout observe(Rollout rollout, Optional<HealthProblem> worse, Duration elapsed, Duration interval) {
        String node = rollout.current();
        boolean isHealthy = worse.isEmpty() && rollout.has(node, State.HEALTHY);
        healthyFor = isHealthy ? healthyFor.plus(interval) : Duration.ZERO;
        worseFor = worse.isPresent() ? worseFor.plus(interval) : worseFor;
        boolean isLast = rollout.position() == rollout.nodes().size() - 1;
        if ((isHealthy && healthyFor.compareTo(healthPeriod) >= 0)
                || (worse.isEmpty() && rollout.has(node, State.UNCHANGED))) {
            return isLast
                    ? rollout.at(Phase.DONE, rollout.position(), "")
                    : rollout.at(Phase.SWITCHING, rollout.position() + 1, "");
        }
        if (worse.isPresent() && worseFor.compareTo(TOLERANCE) > 0) {
            return rollout.failing(
                    "the site got worse after the restart of %s: %s"
                            .formatted(node, worse.get().message()),
                    true);
        }
        if (elapsed.compareTo(NODE_LIMIT.plus(healthPeriod)) > 0) {
            return rollout.failing(
                    "%s was not healthy within %d minutes".formatted(node, NODE_LIMIT.toMinutes()), true);
        }
        return waitingFor(rollout, worse);
    }

    /** Omits the problem's message, whose figures would cause a write in each round. */
    private static Rollout waitingFor(Rollout rollout, Optional<HealthProblem> problem) {
        return rollout.saying(problem.map(found -> "waiting for the end of the problem " + found.id())
                .orElse(""));
    }

    /** A node that does not respond returns by itself, or when it reads the result. */
    private static Rollout awaitReturn(Rollout rollout, Duration elapsed) {
        if (!rollout.has(rollout.current(), State.RETURNED, State.UNCHANGED) && elapsed.compareTo(NODE_LIMIT) <= 0) {
            return rollout;
        }
        return rollout.position() == 0
                ? rollout.at(Phase.FAILED, 0, rollout.message())
                : rollout.at(Phase.RETURNING, rollout.position() - 1, rollout.message());
    }
}
