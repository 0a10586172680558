package io.kvorum.status.doctor.facts;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A value, or the reason why it could not be gathered. */
public record Fact<T>(@Nullable T value, String reason) {
    public static <T> Fact<T> of(T value) {
        return new Fact<>(value, "");
    }

    public static <T> Fact<T> unknown(String reason) {
        return new Fact<>(null, reason);
    }

    public Optional<T> known() {
        return Optional.ofNullable(value);
    }

    public <R> Fact<R> map(Function<T, R> mapper) {
        return flatMap(known -> of(mapper.apply(known)));
    }

    public <R> Fact<R> flatMap(Function<T, Fact<R>> mapper) {
        return value == null ? unknown(reason) : mapper.apply(value);
    }
}
