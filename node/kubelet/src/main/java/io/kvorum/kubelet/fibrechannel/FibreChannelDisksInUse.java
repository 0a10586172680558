package io.kvorum.kubelet.fibrechannel;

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
 * Records the disks that this node's pods use or are about to use, as directories named after them in each pod's directory. Thread-safe.
 */
public final class FibreChannelDisksInUse {
    private final NodePaths paths;

    public FibreChannelDisksInUse(NodePaths paths) {
        this.paths = paths;
    }

    private Path of(String podUid) {
        return paths.pod(podUid).resolve("fc-disks");
    }

    void add(String podUid, FibreChannelDisk disk) throws IOException {
        for (String name : disk.names()) {
            Files.createDirectories(of(podUid).resolve(name));
        }
    }

    List<String> names(String podUid) throws IOException {
        return Directories.names(of(podUid));
    }

    boolean hasOther(String podUid, String name) throws IOException {
        return Directories.names(paths.pods()).stream()
                .anyMatch(pod -> !pod.equals(podUid) && Files.exists(of(pod).resolve(name)));
    }

    void remove(String podUid, String name) throws IOException {
        Directories.delete(of(podUid).resolve(name));
    }

    /** The disk names as in a Node's status. No other node may mount them. */
    public List<String> names() {
        SortedSet<String> disks = new TreeSet<>();
        try {
            for (String pod : Directories.names(paths.pods())) {
                names(pod).forEach(name -> disks.add(DriverVolumeNames.fibreChannel(name)));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to list the Fibre Channel disks in use", failure);
        }
        return List.copyOf(disks);
    }
}
