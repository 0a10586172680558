package io.kvorum.notifications;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.status.ClusterStatus;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One message to a receiver, in any format.
 *
 * @param server the server that created it
 * @param problems all open problems, including those that have {@code started} since the previous notification
 */
record Notification(
        String id,
        Event event,
        Instant time,
        String server,
        List<HealthProblem> problems,
        List<HealthProblem> started,
        List<HealthProblem> resolved) {
    static final HealthProblem OUTAGE = new HealthProblem(
            "SiteOutage",
            "",
            HealthProblem.Severity.CRITICAL,
            "The site was down: no server was running. At least one is running again.",
            "If this was not planned, check the site's power supply and the servers' logs.");
    static final HealthProblem TEST = new HealthProblem(
            "NotificationTest",
            "",
            HealthProblem.Severity.WARNING,
            "This is a test notification.",
            "No action is needed.");

    /** The reason for a notification. */
    enum Event {
        PROBLEM,
        RECOVERY,
        OUTAGE,
        TEST,
        HEARTBEAT
    }

    Notification {
        problems = List.copyOf(problems);
        started = List.copyOf(started);
        resolved = List.copyOf(resolved);
    }

    /** Merges a backlog, oldest first. A problem that has come and gone is both started and resolved. */
    static Notification digestOf(List<Notification> backlog) {
        Notification last = backlog.getLast();
        List<HealthProblem> started = latest(backlog.stream().flatMap(each -> each.started().stream()));
        List<HealthProblem> resolved =
                without(latest(backlog.stream().flatMap(each -> each.resolved().stream())), last.problems());
        Event event = backlog.stream().anyMatch(each -> each.event() == Event.OUTAGE)
                ? Event.OUTAGE
                : without(started, resolved).isEmpty() ? Event.RECOVERY : Event.PROBLEM;
        return new Notification(last.id(), event, last.time(), last.server(), last.problems(), started, resolved);
    }

    private static List<HealthProblem> latest(Stream<HealthProblem> problems) {
        return List.copyOf(problems.collect(Collectors.toMap(
                        HealthProblem::id, Function.identity(), (_, later) -> later, LinkedHashMap::new))
                .values());
    }

    String health() {
        return ClusterStatus.Health.of(problems).name().toLowerCase(Locale.ROOT);
    }

    String summary(String site) {
        return switch (event) {
            case PROBLEM, HEARTBEAT -> "%s is %s".formatted(site, health());
            case RECOVERY ->
                problems.isEmpty() ? site + " is healthy again" : "%s is still %s".formatted(site, health());
            case OUTAGE -> "%s was down, and is now %s".formatted(site, health());
            case TEST -> "Test notification from " + site;
        };
    }

    /** Returns the open problems that an earlier notification has reported. */
    List<HealthProblem> ongoing() {
        return without(problems, started);
    }

    /** Compares the problems by their IDs. */
    static List<HealthProblem> without(List<HealthProblem> problems, List<HealthProblem> excluded) {
        Set<String> ids = excluded.stream().map(HealthProblem::id).collect(Collectors.toSet());
        return problems.stream().filter(problem -> !ids.contains(problem.id())).toList();
    }
}
