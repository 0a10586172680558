package io.kvorum.supervisor;

import java.io.IOException;

/** The copies of replicated volumes, which belong to a host and not to its node name. Implementations are thread-safe. */
public interface NodeCopies {
    boolean hasCopiesOn(String node) throws IOException;

    /** Ends their replication, and keeps the next holder of the name from using them. Can be repeated. */
    void revokeCopiesOn(String node) throws IOException;
}
