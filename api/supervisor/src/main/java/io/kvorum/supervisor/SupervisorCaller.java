package io.kvorum.supervisor;

import org.jspecify.annotations.Nullable;

/**
 * An authenticated caller of the supervisor.
 *
 * @param nodeName the only node it may act as; null for a caller with a token, which may act as any node whose password it has
 */
public record SupervisorCaller(Role role, @Nullable String nodeName) {
    /** The type of credential that it presented. */
    public enum Role {
        /** Nothing. */
        ANONYMOUS,
        /** The server token. */
        SERVER,
        /** The agent token, or a bootstrap token. */
        AGENT,
        /** The certificate of a node that has joined. */
        NODE,
        /** The certificate of an administrator. */
        ADMINISTRATOR
    }

    static final SupervisorCaller ANONYMOUS = new SupervisorCaller(Role.ANONYMOUS, null);
}
