package io.kvorum.replication;

import io.kvorum.replication.Copy.State;
import io.kvorum.replication.CopyStep.Action;
import io.kvorum.replication.DeviceState.Disk;
import io.kvorum.replication.DeviceState.Link;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides a copy's next step. A pure function. The record may be outdated, but must have been read before the device was observed. */
public record CopyPlan(VolumeRecord record, VolumeSpec spec, Copy self, Set<Fact> facts) {
    /** The state of the host, apart from the device. The timeouts affect only when a step is taken, not whether it is safe. */
    public enum Fact {
        HAS_STORAGE,
        /** The copy has been the target of a resynchronization, of whose end the owner may not know. */
        RESYNCHRONIZED,
        /** The peer still reports that it is catching up. If it noted a resynchronization later, it would stop being current. */
        PEER_UNCONFIRMED,
        MOUNTED,
        /** A container still has the file system. */
        IN_USE,
        /** An action on the file system is running. */
        BUSY,
        HAS_FORMATTED,
        /** The owner has had the time to exclude this disconnected copy. */
        OWNER_TIMED_OUT,
        CONNECT_TIMED_OUT
    }

    /** @param device null if the copy is not attached */
    public CopyStep next(@Nullable DeviceState device) {
        if (record.isRecovering()) {
            return spec.deleting() && device != null && device.primary() && !device.frozen() && !has(Fact.BUSY)
                    ? CopyStep.of(Action.RELEASE)
                    : CopyStep.WAIT;
        }
        if (device == null) {
            return whileDetached();
        }
        if (device.disk() == Disk.FAILED) {
            if (!isOwner() && device.isConnected() && device.peerPrimary()) {
                return CopyStep.WAIT; // Stopping would freeze the owner, which closes the link instead.
            }

            boolean hasSuccessor = isOwner() && isPeerIn(State.JOINING) && device.primary() && device.isPeerUpToDate();
            return hasSuccessor ? CopyStep.of(Transition.INCLUDE) : CopyStep.of(Action.STOP);
        }
        // The device keeps a deleted file open, and that may be the only current copy.
        boolean isDeleted = !has(Fact.HAS_STORAGE) && (!isOwner() || (record.isRedundant() && device.isSynchronized()));
        if (isDeleted || (device.primary() && !isOwner())) {
            return CopyStep.of(Action.STOP);
        }
        if (has(Fact.RESYNCHRONIZED)) {
            return new CopyStep(Transition.RESIGN, Action.NOTE_RESYNCHRONIZATION);
        }
        if (!isOwner()) {
            return asPeer(device);
        }
        return device.primary() ? asPrimary(device) : asSecondaryOwner(device);
    }

    /**
     * Returns true if the volume is deleted, and this copy gets no more writes. The owner first unmounts the file system, which writes
     * its cache. A current peer waits for the owner, because it would not know otherwise whether it has missed those writes.
     *
     * @param device null if the copy is not attached
     */
    public boolean isFinal(@Nullable DeviceState device) {
        if (!spec.deleting() || device == null) {
            return spec.deleting();
        }
        boolean awaitsOwner = !isOwner()
                && self.isCurrent()
                && !record.isRecovering()
                && record.owner().state() != State.DELETED;
        return !device.primary() && !(device.isConnected() && device.peerPrimary()) && !awaitsOwner;
    }

    public boolean isOwner() {
        return record.owner().equals(self);
    }

    /** Returns true if the volume's pods wait on the peer's node, and the peer can become the owner. */
    public boolean isMoving() {
        return record.peer()
                .filter(peer -> peer.isCurrent() && peer.isOn(spec.placement().podNode()))
                .isPresent();
    }

    private CopyStep whileDetached() {
        if (has(Fact.HAS_STORAGE)) {
            return new CopyStep(Transition.RESIGN, Action.ATTACH);
        }
        if (self.state() == State.NEW) {
            return new CopyStep(Transition.CONFIRM, Action.CREATE);
        }
        return isOwner() || self.state() == State.STALE ? CopyStep.WAIT : CopyStep.of(Transition.LOSE);
    }

    private CopyStep asPeer(DeviceState device) {
        if (self.isCurrent() && device.disk() == Disk.UP_TO_DATE) {
            if (isMoving()
                    && device.isSynchronized()
                    && !device.peerPrimary()
                    && !record.owner().revoked()) {
                return CopyStep.of(Transition.ACQUIRE);
            }
            if ((!device.isConnected() && has(Fact.OWNER_TIMED_OUT))
                    || record.owner().revoked()
                    || record.owner().node().equals(spec.placement().lostNode())) {
                // A link that returns would unfreeze the previous owner.
                return device.link() == Link.STANDALONE
                        ? new CopyStep(Transition.TAKE_OVER, Action.PROMOTE_ALONE)
                        : new CopyStep(Transition.CONFIRM, Action.DISCONNECT);
            }
        }
        if (record.owner().revoked()) {
            return device.link() == Link.STANDALONE
                    ? CopyStep.WAIT
                    : new CopyStep(Transition.CONFIRM, Action.DISCONNECT);
        }
        if (device.link() == Link.STANDALONE) {
            return new CopyStep(Transition.CONFIRM, Action.CONNECT);
        }
        return self.state() == State.STALE ? CopyStep.of(Transition.JOIN) : CopyStep.WAIT;
    }

    private CopyStep asSecondaryOwner(DeviceState device) {
        if (record.isOwnerAlone()) {
            return device.disk() == Disk.INCONSISTENT
                    ? CopyStep.WAIT
                    : new CopyStep(Transition.CONFIRM, Action.PROMOTE_ALONE);
        }
        if (device.isConnected()) {
            return device.disk() != Disk.UP_TO_DATE || device.peerPrimary() || (isMoving() && device.isSynchronized())
                    ? CopyStep.WAIT
                    : new CopyStep(Transition.CONFIRM, Action.PROMOTE);
        }
        // The disk may have failed before it was attached again, so DRBD must have compared it with the peer since
        // then.
        if (device.disk() == Disk.UP_TO_DATE && device.peerDisk() != Disk.OUTDATED) {
            return new CopyStep(Transition.EXCLUDE, Action.PROMOTE_ALONE);
        }
        return device.link() == Link.STANDALONE ? new CopyStep(Transition.CONFIRM, Action.CONNECT) : CopyStep.WAIT;
    }

    private CopyStep asPrimary(DeviceState device) {
        if (device.frozen() && !device.isConnected()) {
            return new CopyStep(Transition.EXCLUDE, Action.RESUME);
        }
        if (device.isConnected() && device.peerDisk() == Disk.FAILED) {
            return new CopyStep(Transition.EXCLUDE, Action.CLOSE_LINK);
        }
        if (record.isRedundant() && !device.isSynchronized()) {
            return CopyStep.of(Transition.EXCLUDE);
        }
        CopyStep step = has(Fact.BUSY) ? CopyStep.WAIT : forFileSystem();
        return step.equals(CopyStep.WAIT) ? forLink(device) : step;
    }

    private CopyStep forFileSystem() {
        if (spec.deleting()) {
            return CopyStep.of(Action.RELEASE);
        }
        if (!record.formatted()) {
            return has(Fact.HAS_FORMATTED)
                    ? CopyStep.of(Transition.FORMATTED)
                    : new CopyStep(Transition.CONFIRM, Action.FORMAT);
        }
        if (isMoving()) {
            return has(Fact.IN_USE) ? CopyStep.WAIT : CopyStep.of(Action.RELEASE);
        }
        return has(Fact.MOUNTED) ? CopyStep.WAIT : new CopyStep(Transition.CONFIRM, Action.MOUNT);
    }

    private CopyStep forLink(DeviceState device) {
        boolean isReplacing = spec.replacementFor(record).isPresent();
        boolean isRevoked = record.peer().filter(Copy::revoked).isPresent();
        if (device.link() != Link.STANDALONE) {
            if (isReplacing
                    || isRevoked
                    || record.isOwnerAlone()
                    || (!device.isConnected() && has(Fact.CONNECT_TIMED_OUT))) {
                return new CopyStep(Transition.EXCLUDE, device.isConnected() ? Action.CLOSE_LINK : Action.RESUME);
            }
            return isPeerIn(State.JOINING) && device.isSynchronized() && !has(Fact.PEER_UNCONFIRMED)
                    ? CopyStep.of(Transition.INCLUDE)
                    : CopyStep.WAIT;
        }
        if (!record.isOwnerAlone()) {
            return CopyStep.of(Transition.DISMISS);
        }
        if (isReplacing) {
            return CopyStep.of(Transition.REPLACE);
        }
        return isPeerIn(State.WAITING) && !isRevoked ? new CopyStep(Transition.INVITE, Action.CONNECT) : CopyStep.WAIT;
    }

    private boolean isPeerIn(State state) {
        return record.peer().filter(peer -> peer.state() == state).isPresent();
    }

    private boolean has(Fact fact) {
        return facts.contains(fact);
    }
}
