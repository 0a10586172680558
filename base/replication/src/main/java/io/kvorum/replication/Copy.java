package io.kvorum.replication;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * One copy of a volume.
 *
 * @param id random, so that a reinstalled node is never taken for the one that had the data
 * @param initial true for the two copies with which a volume is created, until both are current
 * @param revoked true if its host has lost the node name, so that neither that host nor the next one can use the copy
 */
public record Copy(
        String id,
        String node,
        State state,
        boolean initial,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean revoked) {
    private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");
    private static final Pattern NODE = Pattern.compile("[a-z0-9][-a-z0-9.]{0,252}");

    /** The states in the order in which a copy joins. */
    public enum State {
        /** Not created yet. Only in this state may a node create empty storage. */
        NEW,
        /** Has no acknowledged write that the owner lacks. */
        STALE,
        /** Stale, and ready to connect. */
        WAITING,
        /** May be connected, so it may lack writes or, if the owner's disk has failed, be the only copy that has them. */
        JOINING,
        /** Has every acknowledged write for as long as DRBD reports it as UpToDate. */
        CURRENT,
        DELETED
    }

    public Copy {
        Objects.requireNonNull(state);
        if (!ID.matcher(id).matches() || !NODE.matcher(node).matches()) {
            throw new IllegalArgumentException("a copy has an invalid ID or node name");
        }
    }

    public Copy(String id, String node, State state, boolean initial) {
        this(id, node, state, initial, false);
    }

    public static Copy on(String node, boolean initial, RandomGenerator random) {
        return new Copy("%016x".formatted(random.nextLong()), node, State.NEW, initial);
    }

    public boolean isCurrent() {
        return state == State.CURRENT;
    }

    /** Returns true if the host that now has this node name can use the copy. */
    public boolean isOn(String name) {
        return node.equals(name) && !revoked;
    }

    public boolean mayBeConnected() {
        return state == State.JOINING || isCurrent();
    }

    Copy in(State next) {
        return new Copy(id, node, next, initial, revoked);
    }

    Copy asRevoked() {
        return new Copy(id, node, state, initial, true);
    }

    Copy current() {
        return new Copy(id, node, State.CURRENT, false);
    }

    Copy excluded() {
        return isCurrent() ? in(State.JOINING) : this;
    }
}
