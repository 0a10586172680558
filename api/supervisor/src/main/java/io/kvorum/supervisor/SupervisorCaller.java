package io.kvorum.supervisor;

import org.jspecify.annotations.Nullable;

/**
 * An authenticated caller of the supervisor.
 *
 * @param nodeName the only node it may act as; null for a caller with a token, which may act as any node whose password it has
 */
public record SupervisorCaller(Role role, @Nullable String nodeName) {
    /** The type of credential that the caller presented. */
    public enum Role {
        /** Not authenticated. */
        ANONYMOUS,
        /** Authenticated with the server token. */
        SERVER,
        /** Authenticated with the agent token or a bootstrap token. */
        AGENT,
        /** Authenticated with the certificate of a node that has joined. */
        NODE,
        /** Authenticated with an administrator's certificate. */
        ADMINISTRATOR
    }

    static final SupervisorCaller ANONYMOUS = new SupervisorCaller(Role.ANONYMOUS, null);
}
