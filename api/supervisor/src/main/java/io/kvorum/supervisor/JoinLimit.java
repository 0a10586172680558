package io.kvorum.supervisor;

import io.kvorum.model.share.ConcurrencyLimit;
import java.io.IOException;
import java.time.Duration;

/**
 * Limits concurrent work for joining nodes, so that many nodes starting at once do not overload a server. Requests beyond a client's
 * share wait behind that client's own requests. Thread-safe.
 */
final class JoinLimit {
    static final int SEATS_PER_CLIENT = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ConcurrencyLimit<String> limit;

    JoinLimit(int seats) {
        this.limit = new ConcurrencyLimit<>(seats, SEATS_PER_CLIENT, TIMEOUT);
    }

    /**
     * @param work neither reads the request nor writes the response
     * @throws RequestRejected 429 if no seat becomes free in time
     */
    <T> T run(JoinClient client, ConcurrencyLimit.Work<T, IOException> work) throws IOException {
        return limit.run(client.id(), work)
                .orElseThrow(() -> Thread.currentThread().isInterrupted()
                        ? new RequestRejected(503, "this server is shutting down")
                        : new RequestRejected(429, "too many nodes are joining at once; try again"));
    }
}
