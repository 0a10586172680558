package io.kvorum.membership;

import io.kvorum.raft.MemberId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An etcd member, as a {@link ReplacementPolicy} sees it.
 *
 * @param node empty if it is unknown
 * @param silence the time for which it has been unreachable; null if it responds
 * @param isNamedSuccessor true for a learner for which a voter has been removed
 */
public record Seat(
        MemberId id,
        String node,
        boolean isWitness,
        boolean isLearner,
        @Nullable Duration silence,
        boolean isNamedSuccessor) {
    public boolean responds() {
        return silence == null;
    }

    boolean hasBeenSilentFor(Duration time) {
        return silence != null && silence.compareTo(time) >= 0;
    }

    boolean isOfSameNodeAs(Seat other) {
        return !node.isEmpty() && node.equals(other.node);
    }
}
