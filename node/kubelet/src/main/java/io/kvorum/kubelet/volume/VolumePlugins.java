package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Upstream's names of the volume plugins, which label the volume metrics. Pure. */
final class VolumePlugins {
    private static final String PREFIX = "kubernetes.io/";

    private VolumePlugins() {}

    /**
     * Returns the plugin name of a pod's volume; empty for a claim and for unsupported types. Omits the driver of an inline CSI volume,
     * because a pod can specify any driver name.
     */
    static Optional<String> of(Volume volume) {
        return first(Stream.of(
                named(volume.getConfigMap(), "configmap"),
                named(volume.getSecret(), "secret"),
                named(volume.getDownwardAPI(), "downward-api"),
                named(volume.getProjected(), "projected"),
                named(volume.getEmptyDir(), "empty-dir"),
                named(volume.getHostPath(), "host-path"),
                named(volume.getCsi(), "csi"),
                named(volume.getNfs(), "nfs"),
                named(volume.getIscsi(), "iscsi"),
                named(volume.getFc(), "fc"),
                named(volume.getImage(), "image")));
    }

    /** Empty for unsupported types. */
    static Optional<String> of(PersistentVolume volume) {
        PersistentVolumeSpec spec = volume.getSpec();
        if (spec.getCsi() != null) {
            return Optional.of(PREFIX + "csi:" + spec.getCsi().getDriver());
        }
        return first(Stream.of(
                named(spec.getLocal(), "local-volume"),
                named(spec.getHostPath(), "host-path"),
                named(spec.getNfs(), "nfs"),
                named(spec.getIscsi(), "iscsi"),
                named(spec.getFc(), "fc")));
    }

    /** Returns true for the plugins whose volumes are attached to the node. */
    static boolean isAttachable(String plugin) {
        return plugin.startsWith(PREFIX + "csi") || plugin.equals(PREFIX + "iscsi") || plugin.equals(PREFIX + "fc");
    }

    /** Returns true for the plugins whose volumes stay mounted until a terminated pod is deleted. */
    static boolean outlivesContainers(String plugin) {
        return plugin.equals(PREFIX + "nfs") || plugin.equals(PREFIX + "image");
    }

    private static Optional<String> named(@Nullable Object source, String name) {
        return source == null ? Optional.empty() : Optional.of(PREFIX + name);
    }

    private static Optional<String> first(Stream<Optional<String>> names) {
        return names.flatMap(Optional::stream).findFirst();
    }
}
