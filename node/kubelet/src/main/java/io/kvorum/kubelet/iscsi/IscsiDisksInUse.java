package io.kvorum.kubelet.iscsi;

import io.kvorum.client.volume.DriverVolumeNames;
import io.kvorum.files.Directories;
import io.kvorum.kubelet.config.NodePaths;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Records the iSCSI disks that this node's pods use or are about to use, as directories TARGET/LUN in each pod's directory. Thread-safe.
 */
public final class IscsiDisksInUse {
    private final NodePaths paths;

    public IscsiDisksInUse(NodePaths paths) {
        this.paths = paths;
    }

    private Path of(String podUid) {
        return paths.pod(podUid).resolve("iscsi-targets");
    }

    public void add(String podUid, IscsiDisk disk) throws IOException {
        Files.createDirectories(of(podUid).resolve(disk.iqn()).resolve(String.valueOf(disk.lun())));
    }

    /** Returns the targets whose disks the pod uses. */
    public List<String> targets(String podUid) throws IOException {
        return Directories.names(of(podUid));
    }

    /** Returns the LUNs of the target that the pod uses. */
    public List<Integer> luns(String podUid, String target) throws IOException {
        return Directories.names(of(podUid).resolve(target)).stream()
                .map(Integer::valueOf)
                .toList();
    }

    public void remove(String podUid, String target) throws IOException {
        Directories.delete(of(podUid).resolve(target));
    }

    /** The disk names as in a Node's status. No other node may mount them. */
    public List<String> names() {
        SortedSet<String> disks = new TreeSet<>();
        try {
            for (String pod : Directories.names(paths.pods())) {
                for (String target : targets(pod)) {
                    Directories.names(of(pod).resolve(target))
                            .forEach(lun -> disks.add(DriverVolumeNames.iscsi(target, lun)));
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to list the iSCSI disks in use", failure);
        }
        return List.copyOf(disks);
    }
}
