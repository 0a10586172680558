package io.kvorum.kubelet.fibrechannel;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.disk.DiskFailed;
import io.kvorum.kubelet.disk.DiskLock;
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
 * Provides Fibre Channel disks to pods. There is no login or logout: a disk stays attached to the host, and a lock serializes the pods.
 * Thread-safe, with one thread per pod at a time.
 */
public final class FibreChannelVolumes {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int LOOK_MILLIS = 100;

    private final NodePaths paths;
    private final Mounts mounts;
    private final DiskLinks links;
    private final Disks disks;
    /** The time allowed for a disk to appear after a scan, and to be flushed after an unmount. */
    private final Duration timeout;

    private final FibreChannelDisksInUse inUse;
    private final DiskLock turns = new DiskLock();

    public FibreChannelVolumes(NodePaths paths, Mounts mounts) {
        this(paths, mounts, new DiskLinks(Path.of("/dev/disk"), Path.of("/sys/class")), new Disks(), TIMEOUT);
    }

    FibreChannelVolumes(NodePaths paths, Mounts mounts, DiskLinks links, Disks disks, Duration timeout) {
        this.paths = paths;
        this.mounts = mounts;
        this.links = links;
        this.disks = disks;
        this.timeout = timeout;
        this.inUse = new FibreChannelDisksInUse(paths);
    }

    /** @param volume the name of the PersistentVolume, or of the pod's volume if it is inline */
    public Path mount(String podUid, String volume, FibreChannelDisk disk) throws IOException {
        Path place = places(podUid).resolve(volume);
        Files.createDirectories(place);
        inUse.add(podUid, disk);
        if (!mounts.isMounted(place)) {
            // The search for the disk runs under the lock, because the path in use can be detected only after that
            // path is mounted.
            turns.take(disk.names().getFirst(), () -> {
                Path device = find(disk);
                turns.take(device.toString(), () -> disks.mount(device, disk.fileSystem(), place, mounts));
            });
        }
        return place;
    }

    /** The raw block device. */
    public Path device(String podUid, FibreChannelDisk disk) throws IOException {
        inUse.add(podUid, disk);
        return find(disk);
    }

    /** The directory in which a pod's disks are mounted. */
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
        if (present(disk).isEmpty()) { // a scan for another pod may have found the disk
            links.scan();
            long until = System.nanoTime() + timeout.toNanos();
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

    /** Releases a pod's unmounted disks for other nodes, once they are flushed. Idempotent. */
    public void letGo(String podUid) throws IOException {
        for (String name : inUse.names(podUid)) {
            try {
                // Under the lock, because if two pods terminate together, one of them must wait for the flush.
                turns.take(name, () -> letGo(podUid, name));
            } catch (SetupFailed failure) {
                throw new IOException(failure.message(), failure);
            }
        }
    }

    private void letGo(String podUid, String name) throws IOException, InterruptedException {
        if (!inUse.hasOther(podUid, name)) {
            List<String> devices = links.devices(name);
            if (!disks.isAnyMounted(devices) && !disks.awaitWritten(devices, timeout)) {
                throw new DiskFailed(
                        "disk %s is unmounted, but a process on this node still has files open on it".formatted(name));
            }
        }
        inUse.remove(podUid, name);
    }
}
