package io.kvorum.notifications;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.health.ProblemScope;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.PlannedChange;
import io.kvorum.status.forecast.Failover;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Delays the start and the end of problems, so that restarts and flapping cause few notifications. Times are uptimes. Not thread-safe. */
final class ProblemDamper {
    private static final Duration START_DELAY = Duration.ofSeconds(30);
    private static final Duration END_DELAY = Duration.ofSeconds(30);
    private static final Duration FLAPPING_END_DELAY = Duration.ofMinutes(5);
    private static final int FLAPPING_OCCURRENCES = 3;
    private static final Duration RETENTION = Duration.ofMinutes(30);
    private static final int MAX_OPEN = 50;

    /** Bounded by the retention, because a status has a limited number of problems. */
    private final Map<String, History> histories = new TreeMap<>();

    /** The latest occurrence of a problem. A gap that is shorter than the end delay does not end an occurrence. */
    private record History(HealthProblem problem, Duration firstSeen, Duration lastSeen, int occurrences) {
        /** The status reports a workload only after a minute, so it needs no further delay. */
        boolean hasStarted() {
            return problem.is(ProblemKind.WORKLOAD_UNAVAILABLE)
                    || lastSeen.minus(firstSeen).compareTo(START_DELAY) >= 0;
        }

        boolean hasEnded(Duration now, boolean isReported) {
            boolean isFlapping = isReported && occurrences >= FLAPPING_OCCURRENCES;
            return now.minus(lastSeen).compareTo(isFlapping ? FLAPPING_END_DELAY : END_DELAY) > 0;
        }

        History seenAgain(HealthProblem current, Duration now) {
            return hasEnded(now, false)
                    ? new History(current, now, now, occurrences + (hasStarted() ? 1 : 0))
                    : new History(current, firstSeen, now, occurrences);
        }
    }

    void observe(ClusterStatus status, Duration now) {
        histories.values().removeIf(history -> now.minus(history.lastSeen()).compareTo(RETENTION) > 0);
        PlannedChange planned = PlannedChange.of(status.field(PlannedChange.FIELD));
        for (HealthProblem problem : status.problemDetails()) {
            History known = histories.get(problem.id());
            if (planned.causes(problem) && (known == null || !known.hasStarted() || known.hasEnded(now, true))) {
                continue;
            }
            histories.merge(problem.id(), new History(problem, now, now, 1), (old, _) -> old.seenAgain(problem, now));
        }
    }

    /** Returns the problems that are open after the last observation, critical ones first, given those that were open before. */
    List<HealthProblem> open(List<HealthProblem> reported, ClusterStatus status, Duration now) {
        Map<String, HealthProblem> open = new LinkedHashMap<>();
        histories.values().stream()
                .filter(history -> history.lastSeen().equals(now) && history.hasStarted())
                .forEach(history -> open.put(history.problem().id(), history.problem()));
        for (HealthProblem problem : reported) {
            History history = histories.get(problem.id());
            if ((history != null && !history.hasEnded(now, true)) || mayOmit(status, problem)) {
                open.putIfAbsent(problem.id(), problem);
            }
        }
        return open.values().stream()
                .limit(MAX_OPEN)
                .sorted(Comparator.comparing(HealthProblem::severity).reversed())
                .toList();
    }

    /** Returns true if the status is incomplete, so that the absence of the problem does not mean that it has ended. */
    private static boolean mayOmit(ClusterStatus status, HealthProblem problem) {
        return !status.quorum().isPresent()
                || (problem.is(ProblemKind.WORKLOAD_AT_RISK)
                        && status.field(Failover.FIELD).isNull())
                || status.problemDetails().stream()
                        .anyMatch(other -> other.id().equals(problem.kind())
                                || hidesReport(other, problem)
                                || (other.is(ProblemKind.CHECK_INCOMPLETE) && isOfScope(problem, ProblemScope.TENANT))
                                || (other.is(ProblemKind.NODES_UNKNOWN) && problem.is(ProblemKind.NODE_NOT_READY))
                                || (other.is(ProblemKind.WORKLOADS_UNKNOWN)
                                        && problem.is(ProblemKind.WORKLOAD_UNAVAILABLE)));
    }

    /** A node that is down no longer reports its problems. */
    private static boolean hidesReport(HealthProblem cause, HealthProblem problem) {
        return (cause.is(ProblemKind.SERVER_UNREACHABLE) || cause.is(ProblemKind.NODE_NOT_READY))
                && isOfScope(problem, ProblemScope.REPORTED)
                && cause.node().equals(problem.node());
    }

    private static boolean isOfScope(HealthProblem problem, ProblemScope scope) {
        return ProblemKind.find(problem.kind())
                .filter(kind -> kind.scope() == scope)
                .isPresent();
    }
}
