package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.nodestate.replaced.EntryUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A directory of this node that a pod writes to through a claim.
 *
 * @param name as {@code NAMESPACE/NAME}
 * @param device identifies its file system
 * @param sizeBytes the capacity of the claim's volume, which nothing may enforce
 */
public record LocalClaim(Pod pod, String name, Path path, long device, long sizeBytes) {
    /** Returns empty for other kinds of volumes. */
    static Optional<LocalClaim> of(Pod pod, String claim, PersistentVolume volume, Path place) throws IOException {
        PersistentVolumeSpec spec = volume.getSpec();
        if ((spec.getLocal() == null && spec.getHostPath() == null) || !Files.isDirectory(place)) {
            return Optional.empty();
        }
        long sizeBytes = Optional.ofNullable(spec.getCapacity().get("storage"))
                .map(size -> size.getNumericalAmount().longValue())
                .orElse(0L);
        return Optional.of(new LocalClaim(
                pod, pod.getMetadata().getNamespace() + "/" + claim, place, EntryUsage.device(place), sizeBytes));
    }

    /** Identifies the pod and its replacements. It changes with their template, so that a corrected application can start. */
    public String writer() {
        List<String> programs = ClaimUse.containers(pod)
                .map(container -> container.getImage() + container.getCommand() + container.getArgs())
                .toList();
        return "%s/%s/%x"
                .formatted(ImagePlan.Key.of(pod, "").workload(), ImagePlan.Run.revisionOf(pod), programs.hashCode());
    }
}
