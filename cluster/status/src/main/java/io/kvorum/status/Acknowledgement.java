package io.kvorum.status;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.HealthProblem.Severity;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An administrator's statement that a problem is known, so that it does not affect the cluster's health.
 *
 * @param id as in {@link HealthProblem#id}
 * @param until null if it lasts as long as the problem
 */
public record Acknowledgement(
        String id, Severity severity, @Nullable Instant until) {
    /** A problem that has become more severe counts again. */
    boolean covers(HealthProblem problem, Instant now) {
        return problem.id().equals(id)
                && !problem.blocksWrites()
                && problem.severity().compareTo(severity) <= 0
                && (until == null || now.isBefore(until));
    }
}
