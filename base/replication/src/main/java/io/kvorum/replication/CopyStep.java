package io.kvorum.replication;

import org.jspecify.annotations.Nullable;

/** A copy's next step. The action runs only after the arbiter has accepted the transition, if there is one. */
public record CopyStep(@Nullable Transition transition, Action action) {
    public static final CopyStep WAIT = new CopyStep(null, Action.NONE);

    /** A change of the host. */
    public enum Action {
        NONE,
        CREATE,
        ATTACH,
        /** Clears {@link CopyPlan.Fact#RESYNCHRONIZED}. */
        NOTE_RESYNCHRONIZATION,
        CONNECT,
        /** Drops the connection without telling the peer, so a primary freezes. */
        DISCONNECT,
        /** Disconnects with the peer's agreement. That outdates the secondary, so the primary does not freeze. */
        CLOSE_LINK,
        /** Fails unless the peer is connected. */
        PROMOTE,
        /** Disconnects and promotes. */
        PROMOTE_ALONE,
        /** Disconnects and completes the frozen writes. */
        RESUME,
        FORMAT,
        MOUNT,
        /** Unmounts and demotes. */
        RELEASE,
        /** Kills the volume's users, and then removes the device without completing any write for them. */
        STOP
    }

    static CopyStep of(Action action) {
        return new CopyStep(null, action);
    }

    static CopyStep of(Transition transition) {
        return new CopyStep(transition, Action.NONE);
    }
}
