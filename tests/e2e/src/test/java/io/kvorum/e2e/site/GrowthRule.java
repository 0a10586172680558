package io.kvorum.e2e.site;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Decides whether the samples of one resource of a server process show growth. */
final class GrowthRule {
    private static final double TOLERANCE = 1.15;

    private GrowthRule() {}

    /**
     * Compares the late minimum with the early maximum, because usage varies with pods and garbage collection.
     *
     * @param firstAsLeader the index of the first sample in which the server was the leader, or -1
     */
    static Optional<String> violation(List<Long> values, int firstAsLeader) {
        long early = Collections.max(values.subList(0, values.size() / 2));
        long late = Collections.min(values.reversed().subList(0, values.size() / 4));
        return late - costOfLeading(values, firstAsLeader) > early * TOLERANCE
                ? Optional.of("grew from %d to %d".formatted(early, late))
                : Optional.empty();
    }

    /** Returns the lasting increase with which a server started the controllers, if it first led after the early samples. */
    private static long costOfLeading(List<Long> values, int firstAsLeader) {
        if (firstAsLeader < values.size() / 2) {
            return 0;
        }
        long highestBefore = Collections.max(values.subList(0, firstAsLeader));
        long lowestSince = Collections.min(values.subList(firstAsLeader, values.size()));
        return Math.max(0, lowestSince - highestBefore);
    }
}
