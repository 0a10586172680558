package io.kvorum.kubelet.server;

import io.kvorum.model.share.ClientKey;
import io.kvorum.model.share.LimitLog;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Limits concurrent token and access reviews, so that invalid tokens neither overload the API server nor delay others. Thread-safe. */
final class ReviewLimit {
    private static final int TOTAL = 8;
    private static final int PER_CLIENT = 2;
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private record Share(Semaphore permits, int requests) {}

    private final Semaphore total = new Semaphore(TOTAL, true);
    /** The clients that have open requests, which the listener bounds. */
    private final Map<ClientKey, Share> shares = new ConcurrentHashMap<>();

    private final LimitLog log = new LimitLog("token and access reviews of the kubelet");

    /** Returns the result of the review; empty if it could not start in time. */
    <T> Optional<T> run(ClientKey client, Supplier<T> review) {
        long deadline = System.nanoTime() + MAX_WAIT.toNanos();
        Share share = shares.merge(
                client,
                new Share(new Semaphore(PER_CLIENT, true), 1),
                (old, _) -> new Share(old.permits(), old.requests() + 1));
        try {
            Optional<T> result = withPermit(
                    share.permits(), deadline, () -> withPermit(total, deadline, () -> Optional.of(review.get())));
            if (result.isEmpty() && !Thread.currentThread().isInterrupted()) {
                log.reachedBy(client);
            }
            return result;
        } finally {
            shares.computeIfPresent(
                    client, (_, old) -> old.requests() == 1 ? null : new Share(old.permits(), old.requests() - 1));
        }
    }

    private static <T> Optional<T> withPermit(Semaphore permits, long deadline, Supplier<Optional<T>> work) {
        try {
            if (!permits.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return Optional.empty();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
        try {
            return work.get();
        } finally {
            permits.release();
        }
    }
}
