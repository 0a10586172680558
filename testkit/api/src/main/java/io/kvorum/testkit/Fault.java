package io.kvorum.testkit;

import io.kvorum.testkit.process.Session;

/** An injected fault. It ends when it or its {@link Kvorum} is closed. Thread-safe. */
public final class Fault implements AutoCloseable {
    private final Session session;
    private final String id;

    Fault(Session session, String id) {
        this.session = session;
        this.id = id;
    }

    /** Returns the number of requests that the fault has affected so far. */
    public int count() {
        return Integer.parseInt(session.call("count-fault", id).get(0));
    }

    /** Ends the fault, and releases the requests that it is delaying. */
    @Override
    public void close() {
        session.call("remove-fault", id);
    }
}
