package io.kvorum.membership;

import io.kvorum.http.client.ServerRequestFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retries a request until a server responds, because a node may start long before the servers. One thread per request. */
public final class RetryingRequest {
    private static final Logger LOG = LoggerFactory.getLogger(RetryingRequest.class);
    private static final Duration PAUSE = Duration.ofMillis(500);
    /** Each distinct reason is logged once, up to this number per request. */
    private static final int MAX_LOGGED_REASONS = 8;

    /** A request. A transient error is treated as no response. */
    public interface Request<T> {
        T send() throws IOException;
    }

    /** Thrown when no server responded before the deadline. The message has the reason. */
    public static final class Unanswered extends Exception {
        Unanswered(String reason) {
            super(reason);
        }
    }

    private final CountDownLatch closing;
    private final @Nullable Duration limit;
    private final LongSupplier progress;

    private RetryingRequest(CountDownLatch closing, @Nullable Duration limit, LongSupplier progress) {
        this.closing = closing;
        this.limit = limit;
        this.progress = progress;
    }

    public static RetryingRequest within(Duration limit) {
        return whileProgressing(limit, () -> 0);
    }

    /** @param limit counts from the last attempt during which {@code progress} changed */
    static RetryingRequest whileProgressing(Duration limit, LongSupplier progress) {
        return new RetryingRequest(new CountDownLatch(1), limit, progress);
    }

    /** @param closing stops the retries */
    public static RetryingRequest until(CountDownLatch closing) {
        return new RetryingRequest(closing, null, () -> 0);
    }

    /**
     * @param what describes the request in the log
     * @throws ServerRequestFailed if a server rejected it permanently
     */
    public <T> T send(String what, Request<T> request) throws InterruptedException, Unanswered, ServerRequestFailed {
        long begun = System.nanoTime();
        long reached = progress.getAsLong();
        Set<String> logged = new HashSet<>();
        do {
            String reason;
            try {
                T response = request.send();
                if (!logged.isEmpty()) {
                    LOG.atInfo().addKeyValue("subject", what).log("the request succeeded after retries");
                }
                return response;
            } catch (IOException failure) {
                if (failure instanceof ServerRequestFailed rejection && rejection.isPermanent()) {
                    throw rejection;
                }
                reason = failure.getMessage() == null ? failure.toString() : failure.getMessage();
            }
            if (logged.size() < MAX_LOGGED_REASONS && logged.add(reason)) {
                LOG.atWarn()
                        .addKeyValue("subject", what)
                        .addKeyValue("reason", reason)
                        .log("the request failed on all servers, retrying");
            }
            long now = progress.getAsLong();
            if (now != reached) {
                reached = now;
                begun = System.nanoTime();
            } else if (limit != null && System.nanoTime() - begun > limit.toNanos()) {
                throw new Unanswered(reason);
            }
        } while (!closing.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS));
        throw new Unanswered("stopped before a server responded");
    }
}
