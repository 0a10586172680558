package io.kvorum.jraft;

import io.kvorum.jraft.time.Deadline;
import io.kvorum.model.task.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Entries that were in flight when the leader lost leadership. The next leader usually has them and commits them. An entry is known to
 * be lost only after this member has applied the log up to the new leader's read index. Bounded by the limits of {@link Proposals}.
 * Thread-safe.
 */
final class UndecidedEntries {
    /** Several election timeouts: the longest that a caller waits if no new leader is elected. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Consumer<Deadline> barrier;
    private final List<Runnable> rejections = new ArrayList<>();
    private boolean isWaiting;

    /** @param barrier returns when this member has applied everything that the leader has committed, or throws LogUnavailable */
    UndecidedEntries(Consumer<Deadline> barrier) {
        this.barrier = barrier;
    }

    /** Runs the rejection once the entry's outcome is known, or after the timeout. */
    synchronized void add(Runnable rejection) {
        rejections.add(rejection);
        if (!isWaiting) {
            isWaiting = true;
            Threads.start("undecided-entries", this::waitForAll);
        }
    }

    private void waitForAll() {
        for (List<Runnable> some = next(); !some.isEmpty(); some = next()) {
            try {
                barrier.accept(Deadline.in(TIMEOUT));
            } catch (RuntimeException _) {
                // usually there is no leader, or this member is stopping: the outcome stays unknown
            }
            some.forEach(Runnable::run);
        }
    }

    private synchronized List<Runnable> next() {
        List<Runnable> some = List.copyOf(rejections);
        rejections.clear();
        isWaiting = !some.isEmpty();
        return some;
    }
}
