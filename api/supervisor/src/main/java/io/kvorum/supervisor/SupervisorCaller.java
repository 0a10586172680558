package io.kvorum.supervisor;

import org.jspecify.annotations.Nullable;

/**
 * Who asks the supervisor, as the credentials say.
 *
 * @param nodeName the only node it may speak for; null for one with a token, which may become any node it has the
 *     password of
 */
public record SupervisorCaller(Role role, @Nullable String nodeName) {
    /** By what it was let in. */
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
