package io.kvorum.membership.node;

import io.kvorum.membership.RepeatedRequest;
import io.kvorum.membership.SupervisorRefused;
import java.util.concurrent.CountDownLatch;

/** Retries a joining node's requests indefinitely. */
final class JoinRetry {
    private final RepeatedRequest requests;

    /** @param closing stops the retries */
    JoinRetry(CountDownLatch closing) {
        this.requests = RepeatedRequest.until(closing);
    }

    /**
     * @param what describes the request in the log
     * @throws JoinRefused if a server rejected it permanently, or the retries were stopped
     */
    <T> T until(String what, RepeatedRequest.Request<T> request) throws InterruptedException {
        try {
            return requests.send(what, request);
        } catch (SupervisorRefused | RepeatedRequest.Unanswered e) {
            throw new JoinRefused(String.valueOf(e.getMessage()), e);
        }
    }
}
