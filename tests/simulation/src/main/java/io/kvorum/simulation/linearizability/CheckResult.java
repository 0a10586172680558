package io.kvorum.simulation.linearizability;

import java.util.List;

/** The checker's result for a history. */
public sealed interface CheckResult<I, O> {
    /** @param order a valid linearization of the calls */
    record Linearizable<I, O>(List<Call<I, O>> order) implements CheckResult<I, O> {
        public Linearizable {
            order = List.copyOf(order);
        }
    }

    /**
     * The history is not linearizable.
     *
     * @param longest the longest linearizable prefix
     * @param stuck the completed calls, one of which had to come next but none could
     */
    record Violated<I, O>(List<Call<I, O>> longest, List<Call<I, O>> stuck) implements CheckResult<I, O> {
        public Violated {
            longest = List.copyOf(longest);
            stuck = List.copyOf(stuck);
        }
    }

    /** The search was abandoned, so the result is unknown. */
    record Undecided<I, O>(long steps) implements CheckResult<I, O> {}
}
