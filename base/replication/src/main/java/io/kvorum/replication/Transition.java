package io.kvorum.replication;

/** The changes of a {@link VolumeRecord} that a copy can request. Each raises the epoch, which invalidates all delayed requests. */
public enum Transition {
    /** Changes only the epoch. It proves that the caller has the latest record. */
    CONFIRM,
    /** The copy is about to be attached, or was resynchronized. Unless it is the owner, it is no longer current. */
    RESIGN,
    /** The peer's data is gone. */
    LOSE,
    /** The peer is ready to connect. */
    JOIN,
    /** The owner is about to connect to the waiting peer. */
    INVITE,
    /** The owner has seen both copies connected and up to date. */
    INCLUDE,
    /** The owner is about to continue without the peer. */
    EXCLUDE,
    /** The owner has disconnected, and its disk works. */
    DISMISS,
    /** The peer becomes the owner while both copies are connected and neither is primary. */
    ACQUIRE,
    /** The disconnected peer becomes the only current copy. */
    TAKE_OVER,
    /** The owner has created the file system. */
    FORMATTED,
    /** The owner retires the peer for the replacement in the {@link VolumeSpec}. */
    REPLACE,
    /** The copy's storage is set aside or erased. */
    FORGET
}
