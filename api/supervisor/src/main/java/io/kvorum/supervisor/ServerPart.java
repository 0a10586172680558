package io.kvorum.supervisor;

import java.util.List;

/**
 * What a room adds to a server. It is made before the supervisor, which serves its routes, and started when the server
 * answers. One thread starts and closes it.
 */
public interface ServerPart extends AutoCloseable {
    /** For the log. */
    String name();

    default void start() {}

    /** Rows for the supervisor's table. */
    default List<Route> routes() {
        return List.of();
    }

    @Override
    void close();
}
