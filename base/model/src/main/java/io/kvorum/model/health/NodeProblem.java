package io.kvorum.model.health;

import io.kvorum.model.health.HealthProblem.Severity;
import java.util.List;

/**
 * A problem that a node finds on itself. It has no subject, because a server takes that from the identity of the node that reports it.
 *
 * @param detail completes the sentence "On node NAME, ..."
 * @param peers the other nodes that it failed to reach
 */
public record NodeProblem(ProblemKind kind, Severity severity, String detail, List<String> peers) {
    public NodeProblem {
        peers = List.copyOf(peers);
    }

    public NodeProblem(ProblemKind kind, String detail) {
        this(kind, kind.severity(), detail, List.of());
    }

    /** Raises advice to a warning if the condition holds. */
    public NodeProblem warningIf(boolean condition) {
        return condition ? new NodeProblem(kind, Severity.WARNING, detail, peers) : this;
    }
}
