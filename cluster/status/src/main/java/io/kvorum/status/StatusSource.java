package io.kvorum.status;

import io.kvorum.model.health.HealthProblem;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import tools.jackson.databind.JsonNode;

/**
 * A feature's check of the cluster. It must work without a quorum.
 *
 * @param subject names what it checks, such as {@code backups}
 * @param unknown the feature's fields of the status if the check fails
 */
public record StatusSource(String subject, Callable<Report> check, Map<String, JsonNode> unknown) {
    /** @param fields the feature's top-level fields of the status */
    public record Report(List<HealthProblem> problems, Map<String, JsonNode> fields) {}

    /** Returns a source that adds no field. */
    public static StatusSource ofProblems(String subject, Callable<List<HealthProblem>> check) {
        return new StatusSource(subject, () -> new Report(check.call(), Map.of()), Map.of());
    }
}
