package io.kvorum.supervisor;

import java.util.List;

/**
 * A component that a module adds to a server. It is created before the supervisor, which serves its routes, and started once the server
 * is serving. One thread starts and closes it.
 */
public interface ServerComponent extends AutoCloseable {
    /** The name for logs. */
    String name();

    default void start() {}

    /** Returns the routes that this component adds to the supervisor. */
    default List<Route> routes() {
        return List.of();
    }

    @Override
    void close();
}
