package io.kvorum.engine;

import io.kvorum.model.Revision;
import java.util.Optional;

/** Decides when to compact ahead of the schedule, because a fast writer's history would fill the quota. Not thread-safe. */
final class EarlyCompaction {
    private static final double FULL_SHARE = 0.5;

    /** Without this much growth, a database that is large with current data keeps its history. */
    private static final double GROWTH_SHARE = 0.05;

    private Revision previous = Revision.ZERO;
    /** The smallest size since the last early compaction. */
    private long lowestBytes;

    /** Returns the revision of the previous call, so that watchers keep the history of one interval. */
    Optional<Revision> next(MemberStatus status, long quotaBytes) {
        Revision target = previous;
        previous = status.store().revision();
        long bytes = status.sizeInUseBytes();
        lowestBytes = Math.min(lowestBytes, bytes);
        if (!status.leadership().isSelf()
                || quotaBytes <= 0
                || bytes < Math.max(FULL_SHARE * quotaBytes, lowestBytes + GROWTH_SHARE * quotaBytes)
                || !status.store().compacted().isBefore(target)) {
            return Optional.empty();
        }
        lowestBytes = bytes;
        return Optional.of(target);
    }
}
