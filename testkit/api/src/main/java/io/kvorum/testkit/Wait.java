package io.kvorum.testkit;

import io.kvorum.testkit.process.Session;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Waits for a state of one object. If the state is not reached in time, the {@link AssertionError} shows the object, its events and the
 * warnings of its namespace. Immutable.
 */
public final class Wait {
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(20);

    private static final long POLL_MILLIS = 10;

    private final Session session;
    private final String resource;
    private final String name;
    private final Duration timeout;

    Wait(Session session, String resource, String name, Duration timeout) {
        this.session = session;
        this.resource = resource;
        this.name = name;
        this.timeout = timeout;
    }

    /** Returns a wait with another timeout, in real time. The default is 20 seconds. */
    public Wait within(Duration limit) {
        return new Wait(session, resource, name, limit);
    }

    /** Waits until the object exists. */
    public void exists() {
        session.call("await", resource, name, timeout, "exists");
    }

    /** Waits until the object does not exist. */
    public void deleted() {
        session.call("await", resource, name, timeout, "deleted");
    }

    /** Waits until a condition in the object's status is {@code True} for its current generation, such as {@code Ready}. */
    public void condition(String type) {
        session.call("await", resource, name, timeout, "condition", type);
    }

    /**
     * Waits until a field has a value. A field that is omitted from an existing parent has the value 0, false or "".
     *
     * @param path such as {@code spec.containers[0].image} or {@code metadata.labels['example.com/app']}, or a JSON Pointer
     * @param value a string, number or boolean
     * @throws IllegalArgumentException if the resource's schema does not allow the field or the value
     */
    public void field(String path, Object value) {
        session.call("await", resource, name, timeout, "field", path, value);
    }

    /**
     * Polls any condition, such as one that reads the object with a client.
     *
     * @param expectation completes "expected the object to", such as {@code have three endpoints}
     */
    public void until(String expectation, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (deadline - System.nanoTime() <= 0) {
                session.call("await", resource, name, timeout, "fail", expectation);
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for " + name + " to " + expectation, e);
            }
        }
    }
}
