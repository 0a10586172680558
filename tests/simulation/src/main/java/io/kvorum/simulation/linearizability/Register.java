package io.kvorum.simulation.linearizability;

import java.util.Objects;
import java.util.Optional;

/** The model of one key with read, write, delete and compare-and-set. An empty value means that the key does not exist. */
public final class Register implements Model<Optional<String>, Register.Input, Register.Output> {
    /** An operation. */
    public sealed interface Input {
        record Read() implements Input {}

        /** @param value empty to delete the key */
        record Write(Optional<String> value) implements Input {}

        record WriteIf(Optional<String> expected, String value) implements Input {}
    }

    /** The result of an operation. */
    public sealed interface Output {
        record Value(Optional<String> value) implements Output {}

        record Written() implements Output {}

        record Compared(boolean isEqual) implements Output {}
    }

    @Override
    public Optional<String> initial() {
        return Optional.empty();
    }

    @Override
    public Step<Optional<String>, Output> step(Optional<String> state, Input input) {
        return switch (input) {
            case Input.Read ignored -> new Step<>(state, new Output.Value(state));
            case Input.Write write -> new Step<>(write.value(), new Output.Written());
            case Input.WriteIf write -> {
                boolean isEqual = Objects.equals(state, write.expected());
                yield new Step<>(isEqual ? Optional.of(write.value()) : state, new Output.Compared(isEqual));
            }
        };
    }
}
