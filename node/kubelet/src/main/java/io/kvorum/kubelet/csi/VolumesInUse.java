package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.DriverFolders.InPod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** The attached volumes that pods of this node have or are about to get: none of them may be detached. Any thread. */
public final class VolumesInUse {
    private final DriverFolders folders;

    public VolumesInUse(NodePaths paths) {
        this.folders = new DriverFolders(paths);
    }

    /** As a Node's status names them. */
    public List<String> names() {
        SortedSet<String> names = new TreeSet<>();
        try {
            for (InPod volume : folders.ofAllPods()) {
                record(volume)
                        .filter(record -> !record.attachment().isEmpty())
                        .ifPresent(record -> names.add(record.uniqueName()));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to list the volumes in use", failure);
        }
        return List.copyOf(names);
    }

    /** A damaged one would keep the whole node away; whoever gives the volume back says what is to be done. */
    private Optional<VolumeRecord> record(InPod volume) {
        try {
            return VolumeRecord.in(folders.of(volume));
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }
}
