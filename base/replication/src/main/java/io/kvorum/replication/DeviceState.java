package io.kvorum.replication;

/** The state of a configured DRBD device, as far as decisions depend on it. */
public record DeviceState(Link link, boolean primary, boolean peerPrimary, Disk disk, Disk peerDisk, boolean frozen) {
    /** The connection to the other copy. */
    public enum Link {
        STANDALONE,
        CONNECTING,
        RESYNCHRONIZING,
        CONNECTED,
        VERIFYING
    }

    /** DRBD's disk states. After it is attached, a disk is at best CONSISTENT, unless its metadata marks the peer as OUTDATED. */
    public enum Disk {
        UNKNOWN,
        FAILED,
        INCONSISTENT,
        OUTDATED,
        CONSISTENT,
        UP_TO_DATE
    }

    public boolean isConnected() {
        return link != Link.STANDALONE && link != Link.CONNECTING;
    }

    public boolean isPeerUpToDate() {
        return (link == Link.CONNECTED || link == Link.VERIFYING) && peerDisk == Disk.UP_TO_DATE;
    }

    public boolean isSynchronized() {
        return isPeerUpToDate() && disk == Disk.UP_TO_DATE;
    }
}
