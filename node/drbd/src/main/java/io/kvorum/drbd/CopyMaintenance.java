package io.kvorum.drbd;

import io.kvorum.replication.CopyReport;
import io.kvorum.replication.DeviceState;
import io.kvorum.replication.DeviceState.Link;
import io.kvorum.replication.ReplicatedVolume;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Expands, fills, verifies and repairs a copy while its plan has nothing to do. Used by the copy's worker only. */
final class CopyMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(CopyMaintenance.class);
    /** A failing disk must not keep an application restarting. */
    private static final Duration REPAIR_INTERVAL = Duration.ofMinutes(10);

    private final DrbdHost host;
    private final DrbdDevice device;
    private final VolumeFileSystem fileSystem;
    private final CopyStorage storage;
    private final Operations operations;
    private long storageBytes;
    private long repairedNanos = System.nanoTime() - REPAIR_INTERVAL.toNanos();
    private volatile long fileSystemBytes;
    private volatile boolean isFilled;
    /** The verification that this process has started, and the epoch at that time; a disconnection ends both. */
    private @Nullable Verification running;

    private Verification completed = new Verification(0, 0);
    private long differingBytes;

    private record Verification(long id, long epoch) {}

    CopyMaintenance(DrbdHost host, VolumeFileSystem fileSystem, CopyStorage storage, Operations operations) {
        this.storage = storage;
        this.host = host;
        this.device = fileSystem.device();
        this.fileSystem = fileSystem;
        this.operations = operations;
    }

    CopyReport.Results results(CopyReport.Results reported) {
        boolean isLater = completed.id() > reported.verification();
        return new CopyReport.Results(
                Math.max(fileSystemBytes, reported.sizeBytes()),
                isLater ? completed.id() : reported.verification(),
                isLater ? differingBytes : reported.differingBytes(),
                isFilled || reported.filled());
    }

    void observe(DeviceState state) {
        if (!state.isSynchronized()) {
            running = null;
        }
    }

    void run(ReplicatedVolume volume, DeviceStatus status, boolean isMounted) throws IOException {
        long size = volume.spec().sizeBytes();
        if (device.sizeBytes() < size
                && storageBytes < size
                && status.state().isSynchronized()
                && operations.run("expand", () -> {
                    storage.makeRoom(volume);
                    device.enlargeStorage(size);
                })) {
            storageBytes = size;
        }
        if (!isMounted) {
            return;
        }
        if (fileSystem.hasErrors()) {
            repair();
            return;
        }
        CopyReport.Results done = results(volume.ownerReport().results());
        if (!volume.spec().source().isEmpty() && !done.filled()) {
            operations.start("migrate", () -> {
                fileSystem.fill(host.localPaths()
                        .locate(Path.of(volume.spec().source()))
                        .path());
                isFilled = true;
            });
        } else if (done.sizeBytes() < size
                && (device.sizeBytes() >= size
                        || (storageBytes >= size && status.state().link() == Link.CONNECTED))) {
            operations.start("resize", () -> expand(size));
        }
        if (volume.record().isRedundant() && status.state().link() == Link.CONNECTED) {
            verify(volume, status);
        }
    }

    private void repair() {
        if (!operations.isBusy() && System.nanoTime() - repairedNanos >= REPAIR_INTERVAL.toNanos()) {
            repairedNanos = System.nanoTime();
            LOG.atError()
                    .addKeyValue("volume", fileSystem.volume())
                    .log("a replicated volume has a file system error; stopping its containers to check it");
            operations.start("repair", fileSystem::release);
        }
    }

    private void expand(long size) throws IOException {
        if (device.sizeBytes() < size) {
            device.resize();
        }
        if (device.sizeBytes() < size) {
            throw new IOException("the other copy has not been expanded yet");
        }
        fileSystem.expand();
        fileSystemBytes = size;
    }

    private void verify(ReplicatedVolume volume, DeviceStatus status) throws IOException {
        var due = new Verification(volume.spec().verification(), volume.record().epoch());
        boolean isDue =
                due.id() > Math.max(completed.id(), volume.lastVerification().verification());
        if (isDue && (due.equals(running) || status.outOfSyncBytes() > 0)) {
            completed = due;
            differingBytes = status.outOfSyncBytes();
        } else if (status.outOfSyncBytes() > 0
                && completed.id() <= volume.lastVerification().verification()) {
            // The next connection copies the marked blocks from the owner, whose data the application has read.
            // The peer keeps its own first; see CopyStorage.keepDifferences.
            operations.run("disconnect", device::closeLink);
        } else if (isDue
                && DeviceStatus.read().values().stream()
                        .noneMatch(other -> other.state().link() == Link.VERIFYING)
                && operations.run("verify", device::verify)) {
            running = due;
        }
    }
}
