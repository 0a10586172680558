package io.kvorum.status.doctor.facts;

import io.kvorum.model.task.BoundedCall;
import java.net.ConnectException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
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

    /** Runs a measurement. Its value is unknown after a failure or at the limit. */
    public static <T> Fact<T> gather(Duration limit, Callable<T> measurement) {
        return await(BoundedCall.start(limit, measurement));
    }

    public static <T> Fact<T> await(BoundedCall<T> measurement) {
        try {
            return of(measurement.result());
        } catch (ExecutionException e) {
            return unknown(describe(Objects.requireNonNullElse(e.getCause(), e)));
        }
    }

    public static String describe(Throwable failure) {
        return switch (failure) {
            case NoSuchFileException missing -> missing.getFile() + " does not exist";
            case AccessDeniedException denied -> "permission denied for " + denied.getFile() + "; run this as root";
            case ConnectException _ -> Objects.requireNonNullElse(failure.getMessage(), "connection failed");
            default ->
                Objects.requireNonNullElse(
                        failure.getMessage(), failure.getClass().getSimpleName());
        };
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
