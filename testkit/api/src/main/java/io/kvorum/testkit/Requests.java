package io.kvorum.testkit;

import io.kvorum.testkit.process.Session;
import java.time.Duration;

/** A selection of API requests to inject a fault into. Immutable. */
public final class Requests {
    private final Session session;
    private final String verbs;
    private final String resource;
    private final int limit;

    Requests(Session session, String verbs, String resource, int limit) {
        this.session = session;
        this.verbs = verbs;
        this.resource = resource;
        this.limit = limit;
    }

    /** Limits the selection to the next matching requests. Without a limit, the fault lasts until it is closed or the test ends. */
    public Requests times(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("the number of requests must be at least 1, got " + count);
        }
        return new Requests(session, verbs, resource, count);
    }

    /** Rejects the requests with status 409, as if another client had changed the object. */
    public Fault conflict() {
        return reject(
                409, "the object has been modified; please apply your changes to the latest version and try again");
    }

    /**
     * Rejects the requests without changing anything. Most clients retry after status 429 and after 5xx.
     *
     * @param code the HTTP status, from 400 to 599
     */
    public Fault reject(int code, String message) {
        if (code < 400 || code > 599) {
            throw new IllegalArgumentException("the status code must be from 400 to 599, got " + code);
        }
        return inject(Duration.ZERO, code, message);
    }

    /** Serves the requests after a delay in real time, or as soon as the fault is closed. */
    public Fault delay(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("the delay must not be negative, got " + time);
        }
        return inject(time, 0, "");
    }

    private Fault inject(Duration delay, int code, String message) {
        return new Fault(
                session,
                session.call("add-fault", verbs, resource, limit, delay, code, message)
                        .get(0));
    }
}
