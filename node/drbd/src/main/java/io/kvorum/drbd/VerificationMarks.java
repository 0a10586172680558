package io.kvorum.drbd;

import io.kvorum.replication.CopyReport.Activity;
import io.kvorum.replication.DeviceState;
import io.kvorum.replication.DeviceState.Disk;
import io.kvorum.replication.ReplicatedVolume;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Decides if the marks in one copy's bitmap are differences that a verification has found, and when the copy may be set aside. Not thread-safe. */
final class VerificationMarks {
    /** Longer than the Node of a failed host stays Ready. */
    static final Duration OWNER_UPTIME = Duration.ofMinutes(2);

    private final String copy;
    private final Stopwatch workingOwner;

    /** True from a report as an owner without a running verification until the copy is a synchronized standby. */
    private boolean hasOwnerMarks;

    VerificationMarks(String copy, LongSupplier nanoTime) {
        this.copy = copy;
        this.workingOwner = new Stopwatch(nanoTime);
    }

    /** Call it before each report, because the one from before a reboot shows that the copy was the owner. */
    void observe(ReplicatedVolume volume) {
        if (volume.report(copy).isMounted()) {
            hasOwnerMarks = volume.report(copy).activity() == Activity.MOUNTED;
        }
    }

    void observe(DeviceState state) {
        if (state.isSynchronized()) {
            hasOwnerMarks &= state.primary();
            workingOwner.reset();
        }
    }

    /** A previous owner has marks too, for all areas that it wrote to last, and so has the target of an interrupted resynchronization. */
    boolean areDifferences(ReplicatedVolume volume, DeviceStatus status) {
        boolean mayBeInterrupted = !hasOwnerMarks
                && volume.spec().verification() > volume.lastVerification().verification();
        return status.outOfSyncBytes() > 0
                && status.state().disk() != Disk.INCONSISTENT
                && status.state().disk() != Disk.FAILED
                && (mayBeInterrupted
                        || status.outOfSyncBytes() <= volume.lastVerification().differingBytes());
    }

    /** Returns false while the owner may be lost, because {@code k3s volume promote} then needs this copy. */
    boolean maySetAside(ReplicatedVolume volume, boolean isOwnerReady) {
        return workingOwner.hasHeld(isOwnerReady && volume.ownerReport().isMounted(), OWNER_UPTIME);
    }
}
