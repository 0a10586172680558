package io.kvorum.supervisor;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits concurrent work for joining nodes, so that many nodes starting at once do not overload a server. Requests beyond a client's
 * share wait behind that client's own requests. Thread-safe.
 */
final class JoinLimit {
    static final int SEATS_PER_CLIENT = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Work that neither reads the request nor writes the response, so that the client cannot stall it. */
    interface Work<T> {
        T run() throws IOException;
    }

    private record Share(Semaphore seats, int requests) {}

    private final Semaphore seats;

    /** The clients that have requests in progress. */
    private final Map<String, Share> shares = new ConcurrentHashMap<>();

    JoinLimit(int seats) {
        this.seats = new Semaphore(seats, true);
    }

    /** @throws RequestRejected 429 if no seat becomes free in time */
    <T> T run(JoinClient client, Work<T> work) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Share share = shares.merge(
                client.id(),
                new Share(new Semaphore(SEATS_PER_CLIENT, true), 1),
                (old, _) -> new Share(old.seats(), old.requests() + 1));
        try {
            return withSeat(share.seats(), deadline, () -> withSeat(seats, deadline, work));
        } finally {
            shares.computeIfPresent(
                    client.id(), (_, old) -> old.requests() == 1 ? null : new Share(old.seats(), old.requests() - 1));
        }
    }

    private static <T> T withSeat(Semaphore seats, long deadline, Work<T> work) throws IOException {
        try {
            if (!seats.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw new RequestRejected(429, "too many nodes are joining at once; try again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestRejected(503, "this server is shutting down");
        }
        try {
            return work.run();
        } finally {
            seats.release();
        }
    }
}
