package io.kvorum.supervisor;

import java.io.IOException;

/** Decides whether an agent gets a node name that has no password. Implementations are thread-safe. */
public interface NameHolders {
    /**
     * Returns true when the agent holds the name, and a previous holder has lost it.
     *
     * @param hash of the password
     * @throws IOException if the API is unavailable
     */
    boolean grant(String node, String password, String hash) throws IOException;
}
