package io.kvorum.simulation.linearizability;

/** The sequential specification of an object. Stateless; states are immutable values with equality. */
public interface Model<S, I, O> {
    S initial();

    Step<S, O> step(S state, I input);

    /** The next state and the output for an input. */
    record Step<S, O>(S state, O output) {}
}
