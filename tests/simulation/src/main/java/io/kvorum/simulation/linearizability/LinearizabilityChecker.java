package io.kvorum.simulation.linearizability;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a linearization: an order of calls that explains all responses and respects real time. Uses the algorithm of Wing and
 * Gong with Lowe's memoization. Stateless.
 */
public final class LinearizabilityChecker<S, I, O> {
    private final Model<S, I, O> model;
    private final long maxSteps;

    /** @param maxSteps the number of calls tried before giving up; a correct history needs little more than one step per call */
    public LinearizabilityChecker(Model<S, I, O> model, long maxSteps) {
        this.model = model;
        this.maxSteps = maxSteps;
    }

    public CheckResult<I, O> check(List<Call<I, O>> history) {
        return new Search(history).run();
    }

    /** One search; used once. */
    private final class Search {
        private final List<Call<I, O>> calls;
        private final Set<Place<S>> seen = new HashSet<>();
        private final List<Frame<S>> path = new ArrayList<>();
        private final BitSet done = new BitSet();
        private final int answered;

        /** All earlier calls are linearized, so the scan for candidates skips them. */
        private int firstOpen;

        private List<Call<I, O>> longest = List.of();
        private List<Call<I, O>> stuck = List.of();
        private int answeredDone;
        private long steps;

        Search(List<Call<I, O>> history) {
            calls = history.stream()
                    .sorted(Comparator.comparingLong(Call::calledAt))
                    .toList();
            answered = (int) calls.stream().filter(Call::isAnswered).count();
        }

        CheckResult<I, O> run() {
            S state = model.initial();
            int from = 0;
            while (answeredDone < answered) {
                Frame<S> taken = takeNext(state, from);
                if (steps > maxSteps) {
                    return new CheckResult.Undecided<>(steps);
                }
                if (taken != null) {
                    path.add(taken);
                    state = taken.after();
                    from = 0;
                } else if (path.isEmpty()) {
                    return new CheckResult.Violated<>(longest, stuck);
                } else {
                    noteHowFar();
                    Frame<S> last = path.removeLast();
                    giveBack(last.call());
                    state = last.before();
                    from = last.call() + 1;
                }
            }
            return new CheckResult.Linearizable<>(order());
        }

        /** The next call, at or after the given index, that may be linearized now and leads to an unvisited state. */
        private @Nullable Frame<S> takeNext(S state, int from) {
            long horizon = earliestEnd();
            for (int i = Math.max(from, firstOpen);
                    i < calls.size() && calls.get(i).calledAt() <= horizon;
                    i++) {
                if (done.get(i)) {
                    continue;
                }
                steps++;
                Call<I, O> call = calls.get(i);
                Model.Step<S, O> step = model.step(state, call.input());
                if (call.output() == null || call.output().equals(step.output())) {
                    take(i);
                    if (seen.add(new Place<>((BitSet) done.clone(), step.state()))) {
                        return new Frame<>(i, state, step.state());
                    }
                    giveBack(i);
                }
            }
            return null;
        }

        /** A call that started after this time cannot be next, because another completed before it. */
        private long earliestEnd() {
            long earliest = Long.MAX_VALUE;
            for (int i = done.nextClearBit(firstOpen); i < calls.size(); i = done.nextClearBit(i + 1)) {
                if (calls.get(i).calledAt() > earliest) {
                    break;
                }
                earliest = Math.min(earliest, calls.get(i).end());
            }
            return earliest;
        }

        private void take(int call) {
            done.set(call);
            answeredDone += calls.get(call).isAnswered() ? 1 : 0;
            firstOpen = done.nextClearBit(firstOpen);
        }

        private void giveBack(int call) {
            done.clear(call);
            answeredDone -= calls.get(call).isAnswered() ? 1 : 0;
            firstOpen = Math.min(firstOpen, call);
        }

        private void noteHowFar() {
            if (path.size() > longest.size() || stuck.isEmpty()) {
                longest = order();
                long horizon = earliestEnd();
                List<Call<I, O>> open = new ArrayList<>();
                for (int i = firstOpen; i < calls.size() && calls.get(i).calledAt() <= horizon; i++) {
                    if (!done.get(i) && calls.get(i).isAnswered()) {
                        open.add(calls.get(i));
                    }
                }
                stuck = open;
            }
        }

        private List<Call<I, O>> order() {
            return path.stream().map(frame -> calls.get(frame.call())).toList();
        }
    }

    private record Frame<S>(int call, S before, S after) {}

    private record Place<S>(BitSet done, S state) {}
}
