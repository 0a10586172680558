package io.kvorum.model.health;

import io.kvorum.model.health.HealthProblem.Severity;
import java.util.List;

/**
 * A problem that a node finds on itself. It has no subject, because a server takes that from the identity of the node that reports it.
 *
 * @param detail completes the sentence "On node NAME, ..."
 * @param peers the other nodes that it failed to reach
 * @param claims as {@code NAMESPACE/NAME}, those whose deleted volume it keeps
 */
public record NodeProblem(ProblemKind kind, Severity severity, String detail, List<String> peers, List<String> claims) {
    public NodeProblem {
        peers = List.copyOf(peers);
        claims = List.copyOf(claims);
    }

    public NodeProblem(ProblemKind kind, Severity severity, String detail, List<String> peers) {
        this(kind, severity, detail, peers, List.of());
    }

    public NodeProblem(ProblemKind kind, String detail) {
        this(kind, kind.severity(), detail, List.of());
    }

    /** Changes the severity to a warning if the condition holds. */
    public NodeProblem warningIf(boolean condition) {
        return condition ? new NodeProblem(kind, Severity.WARNING, detail, peers, claims) : this;
    }

    public NodeProblem withClaims(List<String> others) {
        return new NodeProblem(kind, severity, detail, peers, others);
    }
}
