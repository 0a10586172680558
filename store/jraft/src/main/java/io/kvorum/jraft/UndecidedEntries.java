package io.kvorum.jraft;

import io.kvorum.raft.LogUnavailable;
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
    /** Some elections: as long as a caller is left without an answer should there be no leader again. */
    static final Duration PATIENCE = Duration.ofSeconds(3);

    private final Consumer<Deadline> barrier;
    private final List<Runnable> refusals = new ArrayList<>();
    private boolean isWaiting;

    /** @param barrier returns when all is applied here that the leader knows to be committed, or throws LogUnavailable */
    UndecidedEntries(Consumer<Deadline> barrier) {
        this.barrier = barrier;
    }

    /** Runs the refusal when the entry's fate is known, or nobody can tell it in time. */
    synchronized void add(Runnable refusal) {
        refusals.add(refusal);
        if (!isWaiting) {
            isWaiting = true;
            Thread.ofVirtual().name("undecided-entries").start(this::waitForAll);
        }
    }

    private void waitForAll() {
        for (List<Runnable> some = next(); !some.isEmpty(); some = next()) {
            try {
                barrier.accept(Deadline.in(PATIENCE));
            } catch (LogUnavailable _) {
                // there is no leader, or this member stops: then nobody knows
            }
            some.forEach(Runnable::run);
        }
    }

    private synchronized List<Runnable> next() {
        List<Runnable> some = List.copyOf(refusals);
        refusals.clear();
        isWaiting = !some.isEmpty();
        return some;
    }
}
