package io.kvorum.engine;

/** Schedules the writing of applied changes to the database file. The simulation has its own implementation. */
interface FlushSchedule {
    /** Schedules one flush of the pending changes, on a thread that may block. Thread-safe. */
    void due(Runnable flush);

    /** Like {@link #due}, for {@code HeartbeatWrites}, which may wait much longer. */
    default void eventually(Runnable flush) {
        due(flush);
    }

    /** Like {@link #due}, but flushes immediately, because the backlog is large. Thread-safe. */
    void plenty(Runnable flush);

    /**
     * Schedules the flush that deletes compacted history. This flush may be deferred until another flush runs. Called by a thread of the
     * store.
     */
    void swept(Runnable flush);

    /** Runs the final flush when the store closes, unless a crash is being simulated. */
    void close(Runnable flush);
}
