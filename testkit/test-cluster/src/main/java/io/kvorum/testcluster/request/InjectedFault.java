package io.kvorum.testcluster.request;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apiserver.http.RequestInfo;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A delay or an error response for a number of matching requests. Thread-safe. */
public final class InjectedFault {
    /** @param code the status of the response; 0 to serve the request after the delay */
    public record Effect(Duration delay, int code, String message) {}

    private final Scope scope;
    private final RequestPattern pattern;
    private final Effect effect;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final int limit;
    private int count;

    public InjectedFault(Scope scope, RequestPattern pattern, int limit, Effect effect) {
        this.scope = scope;
        this.pattern = pattern;
        this.limit = limit;
        this.effect = effect;
    }

    public Scope scope() {
        return scope;
    }

    public RequestPattern pattern() {
        return pattern;
    }

    /** Returns the number of requests that the fault has affected. */
    public synchronized int count() {
        return count;
    }

    /** Ends the fault, and releases the requests that it is delaying. */
    public void end() {
        ended.countDown();
    }

    /** Returns true, and counts the request, if the fault applies to it. */
    synchronized boolean claim(RequestInfo request) {
        boolean applies = count < limit && ended.getCount() > 0 && pattern.matches(request);
        if (applies) {
            count++;
        }
        return applies;
    }

    /** Delays a claimed request, and returns its error response, if any. */
    Optional<ApiStatus> inject(RequestInfo request) throws InterruptedException {
        var _ = ended.await(effect.delay().toMillis(), TimeUnit.MILLISECONDS);
        return switch (effect.code()) {
            case 0 -> Optional.empty();
            case 409 ->
                Optional.of(ApiException.conflict(
                                Objects.requireNonNull(request.resource()), request.name(), effect.message())
                        .status());
            default -> Optional.of(new ApiStatus(effect.code(), reason(effect.code()), effect.message(), null));
        };
    }

    private static String reason(int code) {
        return switch (code) {
            case 400 -> "BadRequest";
            case 401 -> "Unauthorized";
            case 403 -> "Forbidden";
            case 404 -> "NotFound";
            case 410 -> "Expired";
            case 422 -> "Invalid";
            case 429 -> "TooManyRequests";
            case 500 -> "InternalError";
            case 503 -> "ServiceUnavailable";
            case 504 -> "Timeout";
            default -> "";
        };
    }
}
