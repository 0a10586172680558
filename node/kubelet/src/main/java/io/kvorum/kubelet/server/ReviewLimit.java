package io.kvorum.kubelet.server;

import io.kvorum.model.share.ClientKey;
import io.kvorum.model.share.ConcurrencyLimit;
import io.kvorum.model.share.LimitLog;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Limits concurrent token and access reviews, so that invalid tokens neither overload the API server nor delay others. Thread-safe. */
final class ReviewLimit {
    private static final int TOTAL = 8;
    private static final int PER_CLIENT = 2;
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private final ConcurrencyLimit<ClientKey> limit = new ConcurrencyLimit<>(TOTAL, PER_CLIENT, MAX_WAIT);
    private final LimitLog log = new LimitLog("token and access reviews of the kubelet");

    /** Returns the result of the review; empty if it could not start in time. */
    <T> Optional<T> run(ClientKey client, Supplier<T> review) {
        Optional<T> result = limit.run(client, review::get);
        if (result.isEmpty() && !Thread.currentThread().isInterrupted()) {
            log.reachedBy(client);
        }
        return result;
    }
}
