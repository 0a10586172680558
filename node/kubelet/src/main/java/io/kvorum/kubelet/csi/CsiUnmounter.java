package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.csi.CsiNodeClient.Ability;
import io.kvorum.kubelet.csi.CsiPaths.InPod;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.linux.Mounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Unpublishes and unstages CSI volumes, using only the records on disk. Thread-safe. */
final class CsiUnmounter {
    private final CsiPaths directories;
    private final CsiDrivers drivers;
    private final VolumeLock turns;
    private final Mounts mounts;

    CsiUnmounter(CsiPaths directories, CsiDrivers drivers, VolumeLock turns, Mounts mounts) {
        this.directories = directories;
        this.drivers = drivers;
        this.mounts = mounts;
        this.turns = turns;
    }

    void release(String podUid) throws IOException {
        for (InPod volume : directories.ofPod(podUid)) {
            Optional<VolumeRecord> record = recordOf(volume);
            if (record.isPresent()) {
                release(record.get(), volume);
            }
        }
    }

    /**
     * Reads the volume's record. Returns empty if there is no record, or if the record is corrupt and nothing is left to release, as
     * after a power failure.
     */
    private Optional<VolumeRecord> recordOf(InPod volume) throws IOException {
        try {
            return VolumeRecord.in(directories.of(volume));
        } catch (CorruptVolumeRecord damaged) {
            Optional<VolumeRecord> ofNode = recordOfNode(volume);
            if (ofNode.isEmpty()) {
                forget(volume, damaged);
            }
            return ofNode;
        }
    }

    /** The record that was written when the volume was staged. */
    private Optional<VolumeRecord> recordOfNode(InPod volume) throws IOException {
        for (Path place : directories.ofNode(volume)) {
            try {
                Optional<VolumeRecord> record =
                        VolumeRecord.in(place).filter(each -> each.volume().equals(volume.volume()));
                if (record.isPresent()) {
                    return record;
                }
            } catch (CorruptVolumeRecord _) {
                // This record does not identify the volume either.
            }
        }
        return Optional.empty();
    }

    private void forget(InPod volume, CorruptVolumeRecord damaged) throws IOException {
        Path target = directories.target(volume);
        if (mounts.isMounted(target)) {
            throw damaged;
        }
        // Never delete recursively, because the directory may contain the volume's data.
        Files.deleteIfExists(target);
        VolumeRecord.delete(directories.of(volume));
    }

    private void release(VolumeRecord record, InPod volume) throws IOException {
        CsiNodeClient driver = drivers.find(record.driver())
                .orElseThrow(() -> new IOException(
                        ("volume %s stays mounted until driver %s is registered on this node again; check that its pod is "
                                        + "running on this node")
                                .formatted(record.volume(), record.driver())));
        try {
            turns.take(record, () -> {
                Path target = directories.target(volume);
                driver.unpublish(record.handle(), target);
                // Never delete recursively, because the directory may contain the volume's data.
                Files.deleteIfExists(target);
                if (!record.isInline() && !isElsewhere(record, volume)) {
                    unstage(driver, record, volume);
                }
                VolumeRecord.delete(directories.of(volume));
            });
        } catch (SetupFailed failure) {
            throw new IOException(failure.message(), failure);
        }
    }

    /** Returns true if another pod on this node also uses the volume. */
    private boolean isElsewhere(VolumeRecord record, InPod volume) throws IOException {
        for (InPod other : directories.ofAllPods()) {
            if (!other.equals(volume) && isOf(other, record)) {
                return true;
            }
        }
        return false;
    }

    private boolean isOf(InPod other, VolumeRecord record) {
        try {
            return VolumeRecord.in(directories.of(other))
                    .filter(each -> each.uniqueName().equals(record.uniqueName()))
                    .isPresent();
        } catch (
                IOException
                        damaged) { // Compare by directory name, so that a corrupt record does not block other volumes.
            return other.volume().equals(record.volume());
        }
    }

    private void unstage(CsiNodeClient driver, VolumeRecord record, InPod volume) throws IOException {
        Path staging = directories.staging(volume, record.driver(), record.handle());
        if (driver.abilities().contains(Ability.STAGE)) {
            driver.unstage(record.handle(), staging);
        }
        Path directory = directories.ofNode(volume, record.driver(), record.handle());
        Files.deleteIfExists(staging);
        VolumeRecord.delete(directory);
        Files.deleteIfExists(directory);
    }
}
