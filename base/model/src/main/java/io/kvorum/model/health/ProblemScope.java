package io.kvorum.model.health;

/** The subject of a kind of problem, and the component that may report it. */
public enum ProblemScope {
    /** The cluster as a whole. */
    CLUSTER,
    /** Workloads or volumes, whose names the message may contain. */
    TENANT,
    /** One node, as a server sees it. */
    NODE,
    /** One node, which may report the problem itself. */
    REPORTED,
    /** Something that nodes share. Their reports become one problem. */
    SHARED;

    public boolean isOfOneNode() {
        return this == NODE || this == REPORTED;
    }

    public boolean isReportedByNodes() {
        return this == REPORTED || this == SHARED;
    }
}
