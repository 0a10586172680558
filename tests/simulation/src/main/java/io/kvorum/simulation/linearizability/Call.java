package io.kvorum.simulation.linearizability;

import org.jspecify.annotations.Nullable;

/**
 * A client's request and its response. Times may have any unit, but all calls must share one clock. A call that certainly had no effect
 * (it was rejected) does not belong in a history.
 *
 * @param output null if the outcome is unknown: the call may have taken effect at any later time, or never
 * @param answeredAt the time of the response; ignored without an output
 */
public record Call<I, O>(I input, @Nullable O output, long calledAt, long answeredAt) {
    public Call {
        if (output != null && answeredAt < calledAt) {
            throw new IllegalArgumentException(
                    "a call invoked at %d cannot return at %d".formatted(calledAt, answeredAt));
        }
    }

    public static <I, O> Call<I, O> unanswered(I input, long calledAt) {
        return new Call<>(input, null, calledAt, Long.MAX_VALUE);
    }

    boolean isAnswered() {
        return output != null;
    }

    long end() {
        return output == null ? Long.MAX_VALUE : answeredAt;
    }
}
