package io.kvorum.membership.node;

import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.RetryingRequest;
import java.util.concurrent.CountDownLatch;

/** Retries a joining node's requests indefinitely. */
final class JoinRetry {
    private final RetryingRequest requests;

    /** @param closing stops the retries */
    JoinRetry(CountDownLatch closing) {
        this.requests = RetryingRequest.until(closing);
    }

    /**
     * @param what describes the request in the log
     * @throws JoinRejected if a server rejected it permanently, or the retries were stopped
     */
    <T> T until(String what, RetryingRequest.Request<T> request) throws InterruptedException {
        try {
            return requests.send(what, request);
        } catch (ServerRequestFailed | RetryingRequest.Unanswered e) {
            throw new JoinRejected(String.valueOf(e.getMessage()), e);
        }
    }
}
