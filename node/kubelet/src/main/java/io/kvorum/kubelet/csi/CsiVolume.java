package io.kvorum.kubelet.csi;

import io.fabric8.kubernetes.api.model.CSIPersistentVolumeSource;
import io.fabric8.kubernetes.api.model.CSIVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretReference;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.volume.DriverVolumeNames;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.model.Sha256;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A CSI volume as a pod requests it.
 *
 * @param name the name of the PersistentVolume, or of the pod's volume if it is inline
 * @param isDevice true if the pod uses it as a block device
 * @param accessModes by their Kubernetes names
 * @param attributes driver-specific settings
 */
record CsiVolume(
        String name,
        String driver,
        String handle,
        boolean isInline,
        boolean isDevice,
        boolean readOnly,
        String fsType,
        List<String> accessModes,
        List<String> mountOptions,
        Map<String, String> attributes,
        Secrets secrets) {

    /** The Secrets with the driver's credentials, by CSI call. */
    record Secrets(
            Optional<SecretReference> stage, Optional<SecretReference> publish, Optional<SecretReference> expand) {}

    static CsiVolume of(PersistentVolume volume, boolean readOnly) {
        CSIPersistentVolumeSource source = volume.getSpec().getCsi();
        return new CsiVolume(
                volume.getMetadata().getName(),
                source.getDriver(),
                source.getVolumeHandle(),
                false,
                VolumeMatch.isBlockDevice(volume),
                readOnly || Boolean.TRUE.equals(source.getReadOnly()),
                text(source.getFsType()),
                volume.getSpec().getAccessModes(),
                volume.getSpec().getMountOptions(),
                attributes(source.getVolumeAttributes()),
                new Secrets(
                        Optional.ofNullable(source.getNodeStageSecretRef()),
                        Optional.ofNullable(source.getNodePublishSecretRef()),
                        Optional.ofNullable(source.getNodeExpandSecretRef())));
    }

    /** An inline ephemeral volume. */
    static CsiVolume inline(Pod pod, Volume volume) {
        CSIVolumeSource source = volume.getCsi();
        return new CsiVolume(
                volume.getName(),
                source.getDriver(),
                "csi-" + Sha256.hex(pod.getMetadata().getUid() + volume.getName()),
                true,
                false,
                Boolean.TRUE.equals(source.getReadOnly()),
                text(source.getFsType()),
                List.of("ReadWriteOnce"),
                List.of(),
                attributes(source.getVolumeAttributes()),
                new Secrets(
                        Optional.empty(),
                        Optional.ofNullable(source.getNodePublishSecretRef())
                                .map(secret -> new SecretReference(
                                        secret.getName(), pod.getMetadata().getNamespace())),
                        Optional.empty()));
    }

    private static String text(@Nullable String text) {
        return text == null ? "" : text;
    }

    private static Map<String, String> attributes(@Nullable Map<String, String> attributes) {
        return attributes == null ? Map.of() : attributes;
    }

    /** The name of this volume's VolumeAttachment on a node. */
    String attachmentName(String node) {
        return DriverVolumeNames.attachment(driver, handle, node);
    }

    boolean isForOneNode() {
        return accessModes.contains("ReadWriteOnce") || accessModes.contains("ReadWriteOncePod");
    }
}
