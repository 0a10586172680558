package io.kvorum.kubelet.csi;

import io.kvorum.files.Directories;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The paths of CSI volumes under {@code /var/lib/kubelet}, the same as in upstream's kubelet. Stateless. */
record CsiPaths(NodePaths paths) {
    private static final String KIND = "kubernetes.io~csi";

    /** A CSI volume of a pod: a directory or a block device. */
    record InPod(String podUid, String volume, boolean isDevice) {}

    /** The directory of the volume's record. */
    Path of(InPod volume) {
        return all(volume.podUid(), volume.isDevice()).resolve(volume.volume());
    }

    /** The target path, which the driver creates. */
    Path target(InPod volume) {
        return volume.isDevice()
                ? devices().resolve("publish").resolve(volume.volume()).resolve(volume.podUid())
                : of(volume).resolve("mount");
    }

    /** The CSI volume whose target path is this directory. */
    Optional<InPod> at(Path directory) {
        if (!directory.startsWith(paths.pods())) {
            return Optional.empty();
        }
        Path below = paths.pods().relativize(directory);
        return Optional.of(below)
                .filter(path -> path.getNameCount() == 5)
                .map(path ->
                        new InPod(path.getName(0).toString(), path.getName(3).toString(), false))
                .filter(volume -> target(volume).equals(directory));
    }

    /** The directory of a staged volume's node-level record. */
    Path ofNode(InPod volume, String driver, String handle) {
        return volume.isDevice()
                ? devices().resolve(volume.volume()).resolve("data")
                : drivers().resolve(driver).resolve(Sha256.hex(handle));
    }

    /** All possible directories of a staged volume's record, for any driver. */
    List<Path> ofNode(InPod volume) throws IOException {
        if (volume.isDevice()) {
            return List.of(ofNode(volume, "", ""));
        }
        List<Path> places = new ArrayList<>();
        for (String driver : Directories.names(drivers())) {
            Path directory = drivers().resolve(driver);
            Directories.names(directory).forEach(handle -> places.add(directory.resolve(handle)));
        }
        return places;
    }

    /** The staging directory. */
    Path staging(InPod volume, String driver, String handle) {
        return volume.isDevice()
                ? devices().resolve("staging").resolve(volume.volume())
                : ofNode(volume, driver, handle).resolve("globalmount");
    }

    private Path drivers() {
        return paths.plugins().resolve("kubernetes.io/csi");
    }

    private Path devices() {
        return drivers().resolve("volumeDevices");
    }

    private Path all(String podUid, boolean isDevice) {
        return paths.pod(podUid).resolve(isDevice ? "volumeDevices" : "volumes").resolve(KIND);
    }

    List<InPod> ofPod(String podUid) throws IOException {
        List<InPod> volumes = new ArrayList<>();
        for (boolean isDevice : List.of(false, true)) {
            Directories.names(all(podUid, isDevice)).forEach(name -> volumes.add(new InPod(podUid, name, isDevice)));
        }
        return volumes;
    }

    List<InPod> ofAllPods() throws IOException {
        List<InPod> volumes = new ArrayList<>();
        for (String pod : Directories.names(paths.pods())) {
            volumes.addAll(ofPod(pod));
        }
        return volumes;
    }
}
