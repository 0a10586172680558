package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.CsiPaths.InPod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** The attached volumes that this node's pods use or are about to use, and which must not be detached. Thread-safe. */
public final class VolumesInUse {
    private final CsiPaths directories;

    public VolumesInUse(NodePaths paths) {
        this.directories = new CsiPaths(paths);
    }

    /** The volume names as in a Node's status. */
    public List<String> names() {
        SortedSet<String> names = new TreeSet<>();
        try {
            for (InPod volume : directories.ofAllPods()) {
                record(volume)
                        .filter(record -> !record.attachment().isEmpty())
                        .ifPresent(record -> names.add(record.uniqueName()));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to list the volumes in use", failure);
        }
        return List.copyOf(names);
    }

    /**
     * Reads the volume's record. Returns empty for a corrupt record, which would otherwise block the whole node status. The error is
     * reported when the volume is released.
     */
    private Optional<VolumeRecord> record(InPod volume) {
        try {
            return VolumeRecord.in(directories.of(volume));
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }
}
