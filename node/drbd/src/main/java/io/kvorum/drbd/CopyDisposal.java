package io.kvorum.drbd;

import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.replication.Copy;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import java.util.Optional;

/** The fate of a copy that is no longer part of a volume in use. */
sealed interface CopyDisposal {
    /** The copy stays, because the volume may still need it. */
    record Wait() implements CopyDisposal {}

    /** @param isComplete true if it has all writes of a deleted volume */
    record Keep(boolean isComplete) implements CopyDisposal {}

    record Erase(Grounds grounds) implements CopyDisposal {}

    /**
     * A stopped copy.
     *
     * @param stored the last record that listed it; empty if that is lost
     * @param isIntact false if its metadata is missing, as after an interrupted {@link KeptCopies#keep}
     */
    record Stopped(String id, String node, Optional<VolumeRecord> stored, boolean isIntact) {}

    /** @param isNeverKept see {@link CopyOrigin#isNeverKept} */
    static CopyDisposal of(ReplicatedVolume volume, Stopped copy, boolean isNeverKept) {
        VolumeRecord record = volume.record();
        if (volume.spec().deleting()) {
            return isNeverKept
                    ? new Erase(new Grounds.Command(KeptVolumes.KEEP + "=false"))
                    : new Keep(isComplete(volume, copy));
        }
        // A replacement on this node needs the space, and is added only while the owner works.
        if (record.isRecovering()
                || record.peer()
                        .filter(peer -> peer.isCurrent() || peer.node().equals(copy.node()))
                        .isEmpty()) {
            return new Wait();
        }
        return record.isRedundant()
                        && copy.isIntact()
                        && copy.stored().filter(record::continues).isPresent()
                ? new Erase(new Grounds.OtherCopy("the volume's current copies"))
                : new Keep(false);
    }

    /** A volume that awaits data is that of an abandoned restore or migration. */
    private static boolean isComplete(ReplicatedVolume volume, Stopped copy) {
        return !volume.awaitsData()
                && volume.record().formatted()
                && volume.record().copy(copy.id()).filter(Copy::isCurrent).isPresent();
    }
}
