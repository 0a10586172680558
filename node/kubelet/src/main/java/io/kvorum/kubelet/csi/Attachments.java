package io.kvorum.kubelet.csi;

import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeError;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.kubelet.desired.SetupFailed;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Waits until the attach/detach controller and the driver's attacher have attached a volume to this node. Thread-safe. */
final class Attachments {
    private static final Duration LOOK = Duration.ofMillis(300);

    private final ClusterObjects objects;

    Attachments(ClusterObjects objects) {
        this.objects = objects;
    }

    /** Returns the attachment metadata. */
    Map<String, String> await(CsiVolume volume, String node, Duration longest) throws InterruptedException {
        String name = volume.attachmentName(node);
        long until = System.nanoTime() + longest.toNanos();
        while (true) {
            Optional<VolumeAttachment> attachment = objects.attachment(name);
            if (isAttached(attachment)) {
                return Optional.ofNullable(attachment.get().getStatus().getAttachmentMetadata())
                        .orElse(Map.of());
            }
            if (System.nanoTime() > until) {
                throw new SetupFailed("FailedMount", trouble(volume, node, attachment));
            }
            TimeUnit.MILLISECONDS.sleep(LOOK.toMillis());
        }
    }

    private static boolean isAttached(Optional<VolumeAttachment> attachment) {
        return attachment
                .filter(each -> each.getMetadata().getDeletionTimestamp() == null)
                .filter(each -> each.getStatus() != null
                        && Boolean.TRUE.equals(each.getStatus().getAttached()))
                .isPresent();
    }

    private static String trouble(CsiVolume volume, String node, Optional<VolumeAttachment> attachment) {
        String why = attachment
                .flatMap(each -> Optional.ofNullable(each.getStatus()))
                .flatMap(status -> Optional.ofNullable(status.getAttachError()))
                .map(VolumeError::getMessage)
                .orElse("check that the driver's attacher is running, or set attachRequired: false in its CSIDriver if "
                        + "it has none");
        return "volume has not been attached to node %s by driver %s yet: %s".formatted(node, volume.driver(), why);
    }
}
