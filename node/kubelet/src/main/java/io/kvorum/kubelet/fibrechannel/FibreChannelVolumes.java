package io.kvorum.kubelet.fibrechannel;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.disk.DiskFailed;
import io.kvorum.kubelet.disk.DiskTurns;
import io.kvorum.kubelet.disk.Disks;
import io.kvorum.kubelet.linux.Mounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Brings disks to pods that the host's Fibre Channel adapters show. Nothing is logged in to and nothing to log out of: a disk
 * stays with the machine, and pods take turns. Any thread, but one pod on one thread at a time.
 */
public final class FibreChannelVolumes {
    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final int LOOK_MILLIS = 100;

    private final NodePaths paths;
    private final Mounts mounts;
    private final DiskLinks links;
    private final Disks disks;
    /** How long a disk may take to appear once it is looked for, and to be written after it was unmounted. */
    private final Duration patience;

    private final FibreChannelDisksInUse inUse;
    private final DiskTurns turns = new DiskTurns();

    public FibreChannelVolumes(NodePaths paths, Mounts mounts) {
        this(paths, mounts, new DiskLinks(Path.of("/dev/disk"), Path.of("/sys/class")), new Disks(), PATIENCE);
    }

    FibreChannelVolumes(NodePaths paths, Mounts mounts, DiskLinks links, Disks disks, Duration patience) {
        this.paths = paths;
        this.mounts = mounts;
        this.links = links;
        this.disks = disks;
        this.patience = patience;
        this.inUse = new FibreChannelDisksInUse(paths);
    }

    /** @param volume the persistent volume's name, or the pod's own for it */
    public Path mount(String podUid, String volume, FibreChannelDisk disk) throws IOException {
        Path place = places(podUid).resolve(volume);
        Files.createDirectories(place);
        inUse.add(podUid, disk);
        if (!mounts.isMounted(place)) {
            // With the search, for which of several ways is in use shows only once it is mounted.
            turns.take(disk.names().getFirst(), () -> {
                Path device = find(disk);
                turns.take(device.toString(), () -> disks.mount(device, disk.fileSystem(), place, mounts));
            });
        }
        return place;
    }

    /** The disk itself, for containers that want a block device. */
    public Path device(String podUid, FibreChannelDisk disk) throws IOException {
        inUse.add(podUid, disk);
        return find(disk);
    }

    /** Where a pod's are mounted. */
    public Path places(String podUid) {
        return paths.pod(podUid).resolve("volumes/kubernetes.io~fc");
    }

    private Path find(FibreChannelDisk disk) throws IOException {
        if (present(disk).isEmpty()) {
            turns.take("scan", () -> scanFor(disk));
        }
        return present(disk)
                .orElseThrow(() -> new SetupFailed(
                        "FailedMount",
                        "disk %s was not found on this node's SCSI hosts; check the zoning and LUN masking for this node"
                                .formatted(String.join(" or ", disk.names()))));
    }

    private void scanFor(FibreChannelDisk disk) throws IOException, InterruptedException {
        if (present(disk).isEmpty()) { // another pod's search may have found it
            links.scan();
            long until = System.nanoTime() + patience.toNanos();
            while (present(disk).isEmpty() && System.nanoTime() < until) {
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        }
    }

    private Optional<Path> present(FibreChannelDisk disk) throws IOException {
        List<String> devices = new ArrayList<>();
        for (String name : disk.names()) {
            devices.addAll(links.devices(name));
        }
        return disks.disk(devices);
    }

    /** Lets other nodes have the disks of a pod that are unmounted, once they are written; safe to repeat. */
    public void letGo(String podUid) throws IOException {
        for (String name : inUse.names(podUid)) {
            try {
                // In turn, for of two pods that end at once, one has to wait for the disk.
                turns.take(name, () -> letGo(podUid, name));
            } catch (SetupFailed failure) {
                throw new IOException(failure.message(), failure);
            }
        }
    }

    private void letGo(String podUid, String name) throws IOException, InterruptedException {
        if (!inUse.hasOther(podUid, name)) {
            List<String> devices = links.devices(name);
            if (!disks.isAnyMounted(devices) && !disks.awaitWritten(devices, patience)) {
                throw new DiskFailed(
                        "disk %s is unmounted, but a process on this node still has files open on it".formatted(name));
            }
        }
        inUse.remove(podUid, name);
    }
}
