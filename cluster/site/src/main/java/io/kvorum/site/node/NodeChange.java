package io.kvorum.site.node;

import io.kvorum.site.NodeReport;
import io.kvorum.site.Rollout;
import java.io.IOException;
import java.util.Optional;

/** One kind of change, as a node makes it. One thread calls it. */
public interface NodeChange {
    /**
     * Checks the change, without affecting the running node. It is called until the report's state is not {@code PREPARING}.
     */
    NodeReport prepare(Rollout rollout) throws IOException;

    /** Begins a restart of the node with the change. */
    void apply(Rollout rollout) throws IOException;

    /** Returns true if the node runs with the change. */
    boolean isApplied(Rollout rollout);

    /** Returns the reason if the node has returned by itself. */
    Optional<String> failure(Rollout rollout);

    /** Begins a restart of the node without the change. */
    void revert(Rollout rollout) throws IOException;

    /** Keeps what the node runs now, and releases what any rollout other than this active one holds. */
    void finish(Rollout rollout) throws IOException;
}
