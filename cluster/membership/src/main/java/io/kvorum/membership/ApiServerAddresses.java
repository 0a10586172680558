package io.kvorum.membership;

import java.util.List;

/** The addresses of the running API servers, including this one until it is closed. Thread-safe. */
public interface ApiServerAddresses extends AutoCloseable {
    /** Such as {@code 10.0.0.2}; this server's own address is always among them. */
    List<String> all();

    @Override
    void close();
}
