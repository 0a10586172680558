package io.kvorum.status;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The disturbance that a running rollout causes on purpose. It is the field {@code rollout} of the status.
 *
 * @param restarting the node that is being restarted; empty for none
 * @param keys the site settings that differ between servers until the rollout ends
 */
public record PlannedChange(String restarting, List<String> keys) {
    public static final String FIELD = "rollout";
    public static final PlannedChange NONE = new PlannedChange("", List.of());

    public static PlannedChange of(JsonNode field) {
        return new PlannedChange(
                field.path("restarting").asString(""),
                field.path("keys").valueStream().map(key -> key.asString("")).toList());
    }

    static PlannedChange in(List<StatusSource.Report> reports) {
        return reports.stream()
                .flatMap(report -> Stream.ofNullable(report.fields().get(FIELD)))
                .findFirst()
                .map(PlannedChange::of)
                .orElse(NONE);
    }

    /** Returns true for a problem that the restart explains. With two servers or one, that includes the loss of writes. */
    public boolean causes(HealthProblem problem) {
        return !restarting.isEmpty() && (problem.node().equals(restarting) || problem.blocksWrites());
    }

    boolean changes(HealthProblem problem) {
        return problem.is(ProblemKind.SERVER_SETTINGS_DIFFER) && keys.contains(problem.object());
    }
}
