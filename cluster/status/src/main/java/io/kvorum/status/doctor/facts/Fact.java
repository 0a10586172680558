package io.kvorum.status.doctor.facts;

import com.fasterxml.jackson.annotation.JsonIgnore;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value, or the reason why it could not be gathered.
 *
 * @param failure the exception that the reason describes, if there is one; it is not sent to other nodes
 */
public record Fact<T>(
        @Nullable T value,
        String reason,
        @JsonIgnore @Nullable Throwable failure) {
    public static <T> Fact<T> of(T value) {
        return new Fact<>(value, "", null);
    }

    public static <T> Fact<T> unknown(String reason) {
        return new Fact<>(null, reason, null);
    }

    public static <T> Fact<T> failed(Throwable failure) {
        return new Fact<>(null, describe(failure), failure);
    }

    /** Runs a measurement. Its value is unknown after a failure or at the limit. */
    public static <T> Fact<T> gather(Duration limit, Callable<T> measurement) {
        return await(BoundedCall.start(limit, measurement));
    }

    public static <T> Fact<T> await(BoundedCall<T> measurement) {
        try {
            return of(measurement.result());
        } catch (ExecutionException e) {
            return failed(Objects.requireNonNullElse(e.getCause(), e));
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

    /** Returns the first exception of this type among the failure and its causes. */
    public <E extends Throwable> Optional<E> cause(Class<E> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }

    public <R> Fact<R> map(Function<T, R> mapper) {
        return flatMap(known -> of(mapper.apply(known)));
    }

    public <R> Fact<R> flatMap(Function<T, Fact<R>> mapper) {
        return value == null ? new Fact<>(null, reason, failure) : mapper.apply(value);
    }
}
