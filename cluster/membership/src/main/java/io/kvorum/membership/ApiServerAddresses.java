package io.kvorum.membership;

import java.util.List;

/** The addresses of the running API servers, including this one until it is closed. Thread-safe. */
public interface ApiServerAddresses extends AutoCloseable {
    /** Returns the API server addresses, such as {@code 10.0.0.2}, including this server's if it offers the API. */
    List<String> all();

    @Override
    default void close() {}
}
