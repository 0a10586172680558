package io.kvorum.raft;

/**
 * This member's join of a cluster. While it is open, a learner that is absent from the configuration waits to be added again, instead
 * of considering itself removed. Thread-safe.
 */
public interface Join extends AutoCloseable {
    /** Returns a number that grows while this member receives, loads or applies the cluster's data. Heartbeats do not change it. */
    long progress();

    @Override
    void close();
}
