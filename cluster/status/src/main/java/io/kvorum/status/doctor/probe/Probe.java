package io.kvorum.status.doctor.probe;

import io.kvorum.model.task.Threads;
import io.kvorum.status.doctor.facts.Fact;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A measurement that runs on a virtual thread and has a deadline. After a failure or a timeout, its value is reported as unknown. Thread-safe. */
final class Probe<T> {
    private final FutureTask<T> task;
    private final Duration limit;
    private final long deadlineNanos;

    private Probe(Duration limit, Callable<T> measurement) {
        this.task = new FutureTask<>(measurement);
        this.limit = limit;
        this.deadlineNanos = System.nanoTime() + limit.toNanos();
    }

    static <T> Probe<T> start(Duration limit, Callable<T> measurement) {
        var probe = new Probe<>(limit, measurement);
        Threads.start("doctor-probe", probe.task);
        return probe;
    }

    /** Returns the result of the first probe in the list that succeeds, or else the reason of the first one. */
    static <T> Fact<T> firstKnown(List<Probe<T>> probes) {
        for (Probe<T> probe : probes) {
            Fact<T> fact = probe.await();
            if (fact.value() != null) {
                return fact;
            }
        }
        return probes.isEmpty()
                ? Fact.unknown("no server address is known")
                : probes.getFirst().await();
    }

    Fact<T> await() {
        try {
            return Fact.of(task.get(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS));
        } catch (ExecutionException e) {
            return Fact.unknown(reason(Objects.requireNonNullElse(e.getCause(), e)));
        } catch (TimeoutException | java.util.concurrent.CancellationException e) {
            task.cancel(true);
            return Fact.unknown("no result within %d s".formatted(limit.toSeconds()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Fact.unknown("interrupted");
        }
    }

    static String reason(Throwable failure) {
        return switch (failure) {
            case java.nio.file.NoSuchFileException missing -> missing.getFile() + " does not exist";
            case java.nio.file.AccessDeniedException denied ->
                "permission denied for " + denied.getFile() + "; run this as root";
            case ConnectException _ -> Objects.requireNonNullElse(failure.getMessage(), "connection failed");
            default ->
                Objects.requireNonNullElse(
                        failure.getMessage(), failure.getClass().getSimpleName());
        };
    }
}
