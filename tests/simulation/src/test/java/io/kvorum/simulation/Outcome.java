package io.kvorum.simulation;

import org.jspecify.annotations.Nullable;

/** The outcome of a client's call. */
sealed interface Outcome<T> {
    record Answered<T>(T answer) implements Outcome<T> {}

    record Failed<T>(RuntimeException failure) implements Outcome<T> {}

    /** The member crashed, or the response was lost. */
    record Silence<T>() implements Outcome<T> {}

    default @Nullable T answer() {
        return this instanceof Answered<T> answered ? answered.answer() : null;
    }
}
