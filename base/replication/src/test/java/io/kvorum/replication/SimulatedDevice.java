package io.kvorum.replication;

import io.kvorum.replication.DeviceState.Disk;
import io.kvorum.replication.DeviceState.Link;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** A model of one DRBD 8.4 device and its disk, with the cases in which DRBD continues without freezing. Data is a set of write numbers. */
final class SimulatedDevice {
    SimulatedDevice other;
    BitSet data = new BitSet();
    BitSet flushed = new BitSet();
    /** The data generations, oldest first. */
    List<Object> generations = new ArrayList<>();

    Disk storedDisk = Disk.CONSISTENT;
    boolean storedPeerOutdated;
    boolean crashedAsPrimary;

    boolean attached;
    boolean primary;
    boolean peerPrimary;
    boolean frozen;
    boolean mounted;
    boolean discards;
    int resynchronizations;
    Link link = Link.STANDALONE;
    Disk disk = Disk.FAILED;
    Disk peerDisk = Disk.UNKNOWN;

    DeviceState state() {
        return attached
                ? new DeviceState(link, primary, believesConnected() && peerPrimary, disk, peerDisk, frozen)
                : null;
    }

    boolean believesConnected() {
        return link == Link.CONNECTED || link == Link.RESYNCHRONIZING;
    }

    boolean isLinked() {
        return believesConnected() && other.believesConnected();
    }

    void attach() {
        attached = true;
        peerDisk = storedPeerOutdated ? Disk.OUTDATED : Disk.UNKNOWN;
        disk = storedDisk == Disk.CONSISTENT && storedPeerOutdated ? Disk.UP_TO_DATE : storedDisk;
    }

    void flush() {
        flushed = (BitSet) data.clone();
    }

    /** Returns true if the write is acknowledged. The peer does not flush it, unless it has the only disk. */
    boolean write(int number) {
        if (!mounted || frozen) {
            return false;
        }
        if (disk != Disk.FAILED) {
            data.set(number);
            flush();
        }
        if (isLinked() && other.disk != Disk.FAILED) {
            other.data.set(number);
            if (disk == Disk.FAILED) {
                other.flush();
            }
        }
        return believesConnected() == isLinked()
                && (disk == Disk.UP_TO_DATE || (isLinked() && other.disk == Disk.UP_TO_DATE));
    }

    void loseLink(Link next) {
        if (believesConnected() && peerDisk != Disk.INCONSISTENT && peerDisk != Disk.OUTDATED) {
            peerDisk = Disk.UNKNOWN;
            frozen = primary;
        } else if (believesConnected() && primary) {
            newGeneration();
        }
        link = next;
    }

    void continueAlone() {
        loseLink(Link.STANDALONE);
        frozen = false;
        newGeneration();
    }

    void promote(boolean isAlone) {
        if (isAlone && disk != Disk.FAILED && disk != Disk.INCONSISTENT) {
            continueAlone();
            disk = Disk.UP_TO_DATE;
            storedDisk = Disk.CONSISTENT;
            peerDisk = Disk.OUTDATED;
            storedPeerOutdated = true;
            primary = true;
        } else if (!isAlone && isLinked() && !other.primary && disk == Disk.UP_TO_DATE) {
            other.peerPrimary = true;
            primary = true;
        }
    }

    void release() {
        if (!frozen && believesConnected() == isLinked()) {
            mounted = false;
            primary = false;
            if (isLinked()) {
                other.peerPrimary = false;
                other.flush();
            }
        }
    }

    void failDisk() {
        disk = Disk.FAILED;
        if (isLinked()) {
            other.peerDisk = Disk.FAILED;
            if (other.disk == Disk.UP_TO_DATE) {
                other.flush(); // The earlier flushes reach the peer before the new state does.
                other.newGeneration();
            }
        }
    }

    void closeLink() {
        SimulatedDevice source = primary ? this : other;
        boolean isAgreed =
                isLinked() && source.primary && source.disk == Disk.UP_TO_DATE && (primary || disk == Disk.UP_TO_DATE);
        if (isAgreed) {
            if (source.other.disk == Disk.UP_TO_DATE) {
                source.other.disk = Disk.OUTDATED;
                source.other.storedDisk = Disk.OUTDATED;
            }
            source.peerDisk = Disk.OUTDATED;
            source.storedPeerOutdated = true;
        }
        loseLink(Link.STANDALONE);
    }

    /** A secondary that disconnects gracefully marks itself as outdated, and the primary does not freeze. */
    void stop() {
        if (!primary && isLinked() && other.primary && disk == Disk.UP_TO_DATE && other.disk == Disk.UP_TO_DATE) {
            storedDisk = Disk.OUTDATED;
            other.peerDisk = Disk.OUTDATED;
            other.storedPeerOutdated = true;
        }
        flush();
        powerOff();
    }

    void powerOff() {
        crashedAsPrimary |= primary;
        data = (BitSet) flushed.clone();
        attached = false;
        primary = false;
        frozen = false;
        mounted = false;
        link = Link.STANDALONE;
        disk = Disk.FAILED;
    }

    void handshake() {
        if (link != Link.CONNECTING
                || other.link != Link.CONNECTING
                || disk == Disk.FAILED
                || other.disk == Disk.FAILED) {
            return;
        }
        SimulatedDevice source = isSource() ? this : other.isSource() ? other : null;
        if ((primary && other.primary)
                || (source == null ? !generations.equals(other.generations) : source.other.primary)) {
            link = Link.STANDALONE;
            other.link = Link.STANDALONE;
            return;
        }
        for (SimulatedDevice each : List.of(this, other)) {
            each.link = source == null ? Link.CONNECTED : Link.RESYNCHRONIZING;
            each.disk = source == each.other ? Disk.INCONSISTENT : Disk.UP_TO_DATE;
            each.storedDisk = source == each.other ? Disk.INCONSISTENT : Disk.CONSISTENT;
            each.peerDisk = source == each ? Disk.INCONSISTENT : Disk.UP_TO_DATE;
            each.storedPeerOutdated = source == each;
            each.peerPrimary = each.other.primary;
            each.frozen = false;
            each.discards = false;
            each.crashedAsPrimary = false;
            if (source == null && each.primary) {
                each.other.data.or(each.data);
            }
        }
        if (source != null) {
            source.other.resynchronizations++;
            source.other.data.clear();
            source.other.flush();
        }
    }

    private boolean isSource() {
        if (disk == Disk.INCONSISTENT || other.disk == Disk.INCONSISTENT) {
            return disk != Disk.INCONSISTENT;
        }
        if (generations.equals(other.generations)) {
            return crashedAsPrimary || (primary && other.disk != Disk.UP_TO_DATE);
        }
        return generations.containsAll(other.generations)
                || (!other.generations.containsAll(generations) && other.discards && !discards);
    }

    /** The target finishes first, and the source learns of it later. */
    void finishResynchronization() {
        if (!isLinked() || link != Link.RESYNCHRONIZING || disk == Disk.FAILED || other.disk != Disk.UP_TO_DATE) {
            return;
        }
        if (disk == Disk.INCONSISTENT) {
            data = (BitSet) other.data.clone();
            flush();
            generations = new ArrayList<>(other.generations);
            disk = Disk.UP_TO_DATE;
            storedDisk = Disk.CONSISTENT;
        }
        link = Link.CONNECTED;
        peerDisk = Disk.UP_TO_DATE;
        storedPeerOutdated = false;
    }

    private void newGeneration() {
        if (disk != Disk.FAILED) {
            generations.add(new Object());
        }
    }
}
