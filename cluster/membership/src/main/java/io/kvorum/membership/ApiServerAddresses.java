package io.kvorum.membership;

import java.util.List;

/** The API servers that run now, this one among them until it is closed. Any thread may ask. */
public interface ApiServerAddresses extends AutoCloseable {
    /** Such as {@code 10.0.0.2}; this server's own address is always among them. */
    List<String> all();

    @Override
    void close();
}
