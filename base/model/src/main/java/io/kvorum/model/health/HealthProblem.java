package io.kvorum.model.health;

/**
 * One result of a health check. The text can contain names and messages that nodes and tenants have written.
 *
 * @param kind the {@link ProblemKind#id() ID} of its kind; a string, because a later release may report other kinds
 * @param object the affected server, node or workload; empty for the whole cluster, and for the summary that ends a truncated list
 * @param message what happened; it may change while the problem lasts
 * @param action what the operator should do
 */
public record HealthProblem(String kind, String object, Severity severity, String message, String action) {
    /** The urgency of a problem. */
    public enum Severity {
        /** No action is needed today, so the cluster stays healthy. */
        ADVICE,
        WARNING,
        /** Writes fail, or an application is down. */
        CRITICAL
    }

    /** Returns an identity that does not change while the problem lasts, and is the same on all servers. */
    public String id() {
        return object.isEmpty() ? kind : kind + "/" + object;
    }

    public boolean is(ProblemKind other) {
        return kind.equals(other.id());
    }

    public boolean blocksWrites() {
        return is(ProblemKind.QUORUM_LOST)
                || is(ProblemKind.DATASTORE_UNAVAILABLE)
                || is(ProblemKind.DATASTORE_FULL)
                || (severity == Severity.CRITICAL
                        && ProblemKind.find(kind)
                                .filter(ProblemKind::isRefusalOfServer)
                                .isPresent())
                || is(ProblemKind.DATASTORE_CORRUPT);
    }

    /** Returns the name of the affected node; empty if the problem is not that of one node. */
    public String node() {
        return ProblemKind.find(kind)
                        .filter(known -> known.scope().isOfOneNode())
                        .isPresent()
                ? object.replaceFirst("/.*", "")
                : "";
    }

    public HealthProblem with(Severity other) {
        return new HealthProblem(kind, object, other, message, action);
    }

    public HealthProblem withMessage(String other) {
        return new HealthProblem(kind, object, severity, other, action);
    }
}
