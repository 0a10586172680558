package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the mounts that lie inside another volume's mount. Pure. */
final class NestedMounts {
    private NestedMounts() {}

    /** Returns their paths, relative to the root of the volume. */
    static List<Path> in(Pod pod, String volume) {
        return ClaimUse.containers(pod)
                .flatMap(container -> container.getVolumeMounts().stream()
                        .filter(outer -> outer.getName().equals(volume) && isWhole(outer))
                        .map(NestedMounts::path)
                        .flatMap(root -> container.getVolumeMounts().stream()
                                .map(NestedMounts::path)
                                .filter(inner -> inner.startsWith(root) && !inner.equals(root))
                                .map(root::relativize)))
                .distinct()
                .toList();
    }

    private static boolean isWhole(VolumeMount mount) {
        return Stream.of(mount.getSubPath(), mount.getSubPathExpr()).allMatch(path -> path == null || path.isEmpty());
    }

    /** A NUL is no part of a path, and the runtime rejects it. */
    private static Path path(VolumeMount mount) {
        return Path.of("/", mount.getMountPath().replace("\0", "")).normalize();
    }
}
