package io.kvorum.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retries a request until a server responds, because a node may start long before the servers. One thread per request. */
public final class RetryingRequest {
    private static final Logger LOG = LoggerFactory.getLogger(RetryingRequest.class);
    private static final Duration PAUSE = Duration.ofMillis(500);
    /** The interval between log messages: frequent enough to follow, and rare enough for a week-long outage. */
    private static final Duration SAY_AGAIN = Duration.ofSeconds(30);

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

    private RetryingRequest(CountDownLatch closing, @Nullable Duration limit) {
        this.closing = closing;
        this.limit = limit;
    }

    public static RetryingRequest within(Duration limit) {
        return new RetryingRequest(new CountDownLatch(1), limit);
    }

    /** @param closing stops the retries */
    public static RetryingRequest until(CountDownLatch closing) {
        return new RetryingRequest(closing, null);
    }

    /**
     * @param what describes the request in the log
     * @throws SupervisorRejected if a server rejected it permanently
     */
    public <T> T send(String what, Request<T> request) throws InterruptedException, Unanswered {
        long begun = System.nanoTime();
        long told = begun;
        String last = "";
        do {
            String reason;
            try {
                return request.send();
            } catch (IOException failure) {
                reason = failure.getMessage() == null ? failure.toString() : failure.getMessage();
            } catch (SupervisorRejected rejection) {
                if (!rejection.isPassing()) {
                    throw rejection;
                }
                reason = String.valueOf(rejection.getMessage());
            }
            if (!reason.equals(last) || System.nanoTime() - told > SAY_AGAIN.toNanos()) {
                told = System.nanoTime();
                LOG.atWarn()
                        .addKeyValue("aim", what)
                        .addKeyValue("reason", reason)
                        .log("the request failed on all servers, retrying");
            }
            last = reason;
            if (limit != null && System.nanoTime() - begun > limit.toNanos()) {
                throw new Unanswered(reason);
            }
        } while (!closing.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS));
        throw new Unanswered("stopped before a server responded");
    }
}
