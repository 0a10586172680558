package io.kvorum.apiserver.admission.dynamic;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Blocks requests until the initial list of webhooks or policies is loaded. Thread-safe. */
public final class InitialSync {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String what;
    private final CountDownLatch unread;

    /**
     * @param what the name for messages, such as {@code webhooks}
     * @param kinds the number of kinds to wait for
     */
    public InitialSync(String what, int kinds) {
        this.what = what;
        this.unread = new CountDownLatch(kinds);
    }

    /** Records that the initial list of one kind is loaded. */
    public void countDown() {
        unread.countDown();
    }

    public boolean isDone() {
        return unread.getCount() == 0;
    }

    /** @throws ApiException 403 if the initial sync times out */
    public void await(AdmissionRequest request) {
        try {
            if (!isDone() && !unread.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw ApiException.forbidden(
                        request.type().id(),
                        request.name(),
                        "not yet ready to handle request: %s are still loading".formatted(what));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiException.timeout("request did not complete within requested timeout", 0);
        }
    }
}
