package io.kvorum.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a request to the cluster's servers until one answers, since a machine may be switched on long before them. One thread
 * a request.
 */
public final class RepeatedRequest {
    private static final Logger LOG = LoggerFactory.getLogger(RepeatedRequest.class);
    private static final Duration PAUSE = Duration.ofMillis(500);
    /** Often enough for somebody who looks on, seldom enough for a log of a week. */
    private static final Duration SAY_AGAIN = Duration.ofSeconds(30);

    /** What is asked; an answer of an error that passes counts as none. */
    public interface Request<T> {
        T send() throws IOException;
    }

    /** The time was over before a server answered; the text says why none did. */
    public static final class Unanswered extends Exception {
        Unanswered(String reason) {
            super(reason);
        }
    }

    private final CountDownLatch closing;
    private final @Nullable Duration limit;

    private RepeatedRequest(CountDownLatch closing, @Nullable Duration limit) {
        this.closing = closing;
        this.limit = limit;
    }

    public static RepeatedRequest within(Duration limit) {
        return new RepeatedRequest(new CountDownLatch(1), limit);
    }

    /** @param closing ends the insistence */
    public static RepeatedRequest until(CountDownLatch closing) {
        return new RepeatedRequest(closing, null);
    }

    /**
     * @param what is asked for, for the log
     * @throws SupervisorRefused when a server said no for good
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
            } catch (SupervisorRefused refusal) {
                if (!refusal.isPassing()) {
                    throw refusal;
                }
                reason = String.valueOf(refusal.getMessage());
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
