package io.kvorum.network.probe;

import io.kvorum.model.health.NodeProblem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reports a failure only after several rounds in a row, which last longer than a failover or the restart of another node. One thread
 * records the rounds; any thread may read the problems.
 */
final class FailureStreak {
    private static final Duration MIN_DURATION = Duration.ofSeconds(20);
    /** A process that was paused has a long streak of few rounds. */
    private static final int MIN_ROUNDS = 3;

    /** A node that no other can reach gets the time to report that itself, which is one problem instead of many. */
    private static final Duration MIN_DURATION_FOR_ONE_PEER = Duration.ofSeconds(35);

    private int rounds;
    private long startNanos;
    private volatile List<NodeProblem> problems = List.of();

    /** @param roundStartNanos the time at which the round began */
    void record(Optional<NodeProblem> failure, long roundStartNanos, long nowNanos) {
        if (rounds == 0) {
            startNanos = roundStartNanos;
        }
        rounds = failure.isPresent() ? Math.min(rounds + 1, MIN_ROUNDS) : 0;
        Duration needed = failure.filter(problem -> problem.peers().size() == 1).isPresent()
                ? MIN_DURATION_FOR_ONE_PEER
                : MIN_DURATION;
        boolean isConfirmed =
                rounds == MIN_ROUNDS && (!problems.isEmpty() || nowNanos - startNanos >= needed.toNanos());
        problems = isConfirmed ? failure.stream().toList() : List.of();
    }

    boolean isFailing() {
        return rounds > 0;
    }

    List<NodeProblem> problems() {
        return problems;
    }
}
