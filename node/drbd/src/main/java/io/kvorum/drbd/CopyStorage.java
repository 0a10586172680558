package io.kvorum.drbd;

import io.kvorum.client.objects.NodeState;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.process.CommandFailed;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.Transition;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the changes of one copy's storage that set data aside or erase it. Used by the copy's worker only. */
final class CopyStorage {
    private static final Logger LOG = LoggerFactory.getLogger(CopyStorage.class);

    /** DRBD writes its bitmap shortly after the link has closed. */
    private static final int MAX_ATTEMPTS = 4;

    private final DrbdHost host;
    private final KeptCopies kept;
    private final CopyDirectory directory;
    private final DrbdDevice device;
    private final RecordClient records;
    private final VerificationMarks marks;
    private int failedAttempts;

    CopyStorage(DrbdHost host, CopyDirectory directory, DrbdDevice device, RecordClient records) {
        this.host = host;
        this.marks = new VerificationMarks(directory.id(), System::nanoTime);
        this.kept = host.kept();
        this.directory = directory;
        this.device = device;
        this.records = records;
    }

    VerificationMarks marks() {
        return marks;
    }

    /** Lets kept data give way to the volume's requested size. */
    void makeRoom(ReplicatedVolume volume) throws IOException {
        kept.makeRoom(
                volume.spec().storage().volumeGroup(),
                device.missingBytes(volume.spec().sizeBytes()),
                records.origin().claim());
    }

    /** Removes a stopped copy that was replaced, or whose volume is deleted. Returns false if it must stay for now. */
    boolean dispose(ReplicatedVolume volume) throws IOException {
        CopyOrigin origin = records.origin();
        var copy = new CopyDisposal.Stopped(
                directory.id(), host.node(), records.stored().map(ReplicatedVolume::record), device.hasStorage());
        switch (CopyDisposal.of(volume, copy, origin.isNeverKept())) {
            case CopyDisposal.Wait() -> {
                return false;
            }
            case CopyDisposal.Keep(boolean isComplete) ->
                kept.keep(
                        directory,
                        device.storage(),
                        volume.awaitsData() ? origin.ofUnfilledCopy() : origin.ofCopy(isComplete));
            case CopyDisposal.Erase(Grounds grounds) -> kept.erase(directory, device.storage(), grounds);
        }
        return true;
    }

    /**
     * Keeps the blocks in which a verification has found this standby to differ, because they may be the correct ones. If they are too
     * many or cannot be read, it keeps the whole copy, which needs no space, and the volume gets a new one.
     *
     * @param stop removes the device
     */
    void keepDifferences(ReplicatedVolume volume, long markedBytes, Operations.Operation stop) throws IOException {
        if (keepBlocks(volume, markedBytes)) {
            failedAttempts = 0;
            return;
        }
        boolean isOwnerReady = host.nodes()
                .apply(volume.record().owner().node())
                .filter(NodeState::isReady)
                .isPresent();
        // Only a transition proves that the record and the Node do not come from a server without a quorum.
        if (!marks.maySetAside(volume, isOwnerReady) || !records.request(Transition.CONFIRM)) {
            throw new IOException(
                    "the whole copy must be set aside, which waits until the other one has been mounted for %d minutes"
                            .formatted(VerificationMarks.OWNER_UPTIME.toMinutes()));
        }
        LOG.atWarn()
                .addKeyValue("volume", volume.name())
                .log("setting a copy of a replicated volume aside, because its differing blocks cannot be kept alone");
        stop.run();
        kept.keep(directory, device.storage(), records.origin().ofCopy(false));
    }

    private boolean keepBlocks(ReplicatedVolume volume, long markedBytes) throws IOException {
        if (markedBytes > DifferingBlocks.MAX_BYTES
                || DrbdModule.untestedVersion().isPresent()) {
            return false;
        }
        try {
            device.differingBlocks(markedBytes)
                    .keep(
                            kept,
                            records.origin().ofBlocks(),
                            directory.id() + volume.spec().verification());
            return true;
        } catch (IOException | UncheckedIOException | CommandFailed e) {
            if (++failedAttempts < MAX_ATTEMPTS) {
                throw e;
            }
            return false;
        }
    }
}
