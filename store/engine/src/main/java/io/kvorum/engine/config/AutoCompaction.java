package io.kvorum.engine.config;

import java.time.Duration;

/** The leader's automatic compaction policy. */
public sealed interface AutoCompaction {
    AutoCompaction NONE = new Never();

    /** No automatic compaction: clients compact, as Kubernetes does. */
    record Never() implements AutoCompaction {}

    /** Keeps the history of the given period. */
    record Periodic(Duration period) implements AutoCompaction {}

    /** Keeps the given number of revisions. */
    record Revisions(long kept) implements AutoCompaction {}
}
