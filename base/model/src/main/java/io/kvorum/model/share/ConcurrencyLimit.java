package io.kvorum.model.share;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits concurrent work in total and per client. Work beyond a client's share waits behind that client's own work. Thread-safe. */
public final class ConcurrencyLimit<C> {
    /** Work that the client cannot stall. */
    public interface Work<T, E extends Exception> {
        T run() throws E;
    }

    private record Share(Semaphore permits, int requests) {}

    private final Semaphore total;
    private final int perClient;
    private final Duration maxWait;
    /** The clients that have open requests, which the listener bounds. */
    private final Map<C, Share> shares = new ConcurrentHashMap<>();

    public ConcurrencyLimit(int total, int perClient, Duration maxWait) {
        this.total = new Semaphore(total, true);
        this.perClient = perClient;
        this.maxWait = maxWait;
    }

    /** Returns the result of the work; empty if it could not start in time, or if the thread is interrupted. */
    public <T, E extends Exception> Optional<T> run(C client, Work<T, E> work) throws E {
        long deadline = System.nanoTime() + maxWait.toNanos();
        Share share = shares.merge(
                client,
                new Share(new Semaphore(perClient, true), 1),
                (old, _) -> new Share(old.permits(), old.requests() + 1));
        try {
            Work<Optional<T>, E> counted = () -> withPermit(total, deadline, () -> Optional.of(work.run()));
            return withPermit(share.permits(), deadline, counted);
        } finally {
            shares.computeIfPresent(
                    client, (_, old) -> old.requests() == 1 ? null : new Share(old.permits(), old.requests() - 1));
        }
    }

    private static <T, E extends Exception> Optional<T> withPermit(
            Semaphore permits, long deadline, Work<Optional<T>, E> work) throws E {
        try {
            if (!permits.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return Optional.empty();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
        try {
            return work.run();
        } finally {
            permits.release();
        }
    }
}
