package io.kvorum.kubelet.iscsi;

import io.kvorum.client.DriverVolumeNames;
import io.kvorum.files.Folders;
import io.kvorum.kubelet.config.NodePaths;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The disks of iSCSI targets that pods of this node have or are about to get, as folders TARGET/LUN in those of the pods. Any
 * thread.
 */
public final class DisksInUse {
    private final NodePaths paths;

    public DisksInUse(NodePaths paths) {
        this.paths = paths;
    }

    private Path of(String podUid) {
        return paths.pod(podUid).resolve("iscsi-targets");
    }

    public void add(String podUid, IscsiDisk disk) throws IOException {
        Files.createDirectories(of(podUid).resolve(disk.iqn()).resolve(String.valueOf(disk.lun())));
    }

    /** The targets whose disks a pod has. */
    public List<String> targets(String podUid) throws IOException {
        return Folders.names(of(podUid));
    }

    /** The disks that a pod has of a target. */
    public List<Integer> luns(String podUid, String target) throws IOException {
        return Folders.names(of(podUid).resolve(target)).stream()
                .map(Integer::valueOf)
                .toList();
    }

    public void remove(String podUid, String target) throws IOException {
        Folders.delete(of(podUid).resolve(target));
    }

    /** As a Node's status names them: no other node may mount one. */
    public List<String> names() {
        SortedSet<String> disks = new TreeSet<>();
        try {
            for (String pod : Folders.names(paths.pods())) {
                for (String target : targets(pod)) {
                    Folders.names(of(pod).resolve(target))
                            .forEach(lun -> disks.add(DriverVolumeNames.iscsi(target, lun)));
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to list the iSCSI disks in use", failure);
        }
        return List.copyOf(disks);
    }
}
