package io.kvorum.kubelet.csi;

import io.kvorum.files.Folders;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The places below {@code /var/lib/kubelet} where drivers bring volumes, as upstream's kubelet names them. Stateless. */
record DriverFolders(NodePaths paths) {
    private static final String KIND = "kubernetes.io~csi";

    /** A driver's volume as a pod has it: a folder, or a block device. */
    record InPod(String podUid, String volume, boolean isDevice) {}

    /** Where its record is. */
    Path of(InPod volume) {
        return all(volume.podUid(), volume.isDevice()).resolve(volume.volume());
    }

    /** What the driver makes for the pod. */
    Path target(InPod volume) {
        return volume.isDevice()
                ? devices().resolve("publish").resolve(volume.volume()).resolve(volume.podUid())
                : of(volume).resolve("mount");
    }

    /** The volume that a driver made in this folder for a pod. */
    Optional<InPod> at(Path folder) {
        if (!folder.startsWith(paths.pods())) {
            return Optional.empty();
        }
        Path below = paths.pods().relativize(folder);
        return Optional.of(below)
                .filter(path -> path.getNameCount() == 5)
                .map(path ->
                        new InPod(path.getName(0).toString(), path.getName(3).toString(), false))
                .filter(volume -> target(volume).equals(folder));
    }

    /** Where the record is of a volume that was made ready for all its pods of this node. */
    Path ofNode(InPod volume, String driver, String handle) {
        return volume.isDevice()
                ? devices().resolve(volume.volume()).resolve("data")
                : drivers().resolve(driver).resolve(Sha256.hex(handle));
    }

    /** All places where the record of a volume may be that was made ready here, whatever its driver. */
    List<Path> ofNode(InPod volume) throws IOException {
        if (volume.isDevice()) {
            return List.of(ofNode(volume, "", ""));
        }
        List<Path> places = new ArrayList<>();
        for (String driver : Folders.names(drivers())) {
            Path folder = drivers().resolve(driver);
            Folders.names(folder).forEach(handle -> places.add(folder.resolve(handle)));
        }
        return places;
    }

    /** The folder in which the driver makes it ready. */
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
            Folders.names(all(podUid, isDevice)).forEach(name -> volumes.add(new InPod(podUid, name, isDevice)));
        }
        return volumes;
    }

    List<InPod> ofAllPods() throws IOException {
        List<InPod> volumes = new ArrayList<>();
        for (String pod : Folders.names(paths.pods())) {
            volumes.addAll(ofPod(pod));
        }
        return volumes;
    }
}
