package io.kvorum.membership.node;

import io.kvorum.membership.RepeatedRequest;
import io.kvorum.membership.SupervisorRefused;
import java.util.concurrent.CountDownLatch;

/** Asks the servers for what a node needs to join, for as long as it takes. */
final class JoinRetry {
    private final RepeatedRequest requests;

    /** @param closing ends the insistence */
    JoinRetry(CountDownLatch closing) {
        this.requests = RepeatedRequest.until(closing);
    }

    /**
     * @param what is asked for, for the log
     * @throws JoinRefused when a server said no for good, or the asking was ended
     */
    <T> T until(String what, RepeatedRequest.Request<T> request) throws InterruptedException {
        try {
            return requests.send(what, request);
        } catch (SupervisorRefused | RepeatedRequest.Unanswered e) {
            throw new JoinRefused(String.valueOf(e.getMessage()), e);
        }
    }
}
