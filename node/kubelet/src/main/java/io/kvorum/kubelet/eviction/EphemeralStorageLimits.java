package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.desired.ResourceAmounts;
import io.kvorum.kubelet.volume.PodVolumes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Checks a pod's ephemeral storage usage against its limits. Measures only what the limits require, because that is slow on slow disks.
 * Thread-safe.
 */
final class EphemeralStorageLimits {
    static final String EMPTY_DIR_SIGNAL = "emptydirfs.limit";
    static final String CONTAINER_SIGNAL = "ephemeralcontainerfs.limit";
    static final String POD_SIGNAL = "ephemeralpodfs.limit";

    private static final String RESOURCE = "ephemeral-storage";
    private static final List<String> UNITS = List.of("", "Ki", "Mi", "Gi", "Ti", "Pi");

    private final NodePaths paths;
    private final ToLongFunction<Path> usedBytes;

    /** An exceeded limit, with upstream's signal and eviction message. */
    record Excess(String signal, String message) {}

    /** @param usedBytes measures a directory recursively; 0 if it does not exist */
    EphemeralStorageLimits(NodePaths paths, ToLongFunction<Path> usedBytes) {
        this.paths = paths;
        this.usedBytes = usedBytes;
    }

    static boolean isLimited(Pod pod) {
        return limitOf(pod) > 0 || pod.getSpec().getVolumes().stream().anyMatch(volume -> sizeLimit(volume) > 0);
    }

    /**
     * Returns the first limit that the pod exceeds, if any.
     *
     * @param layerBytes the size of each container's writable layer
     */
    Optional<Excess> excess(Pod pod, Map<String, Long> layerBytes) {
        long podLimit = limitOf(pod);
        long total = 0;
        for (Volume volume : pod.getSpec().getVolumes()) {
            long limit = sizeLimit(volume);
            if (isOnDisk(volume) && (limit > 0 || podLimit > 0)) {
                long used = usedBytes.applyAsLong(PodVolumes.place(paths, pod, volume));
                if (limit > 0 && used > limit) {
                    return Optional.of(new Excess(
                            EMPTY_DIR_SIGNAL,
                            "Usage of EmptyDir volume \"%s\" exceeds the limit \"%s\". "
                                    .formatted(
                                            volume.getName(),
                                            volume.getEmptyDir().getSizeLimit())));
                }
                total += used;
            }
        }
        return podLimit > 0 ? excessOfContainers(pod, layerBytes, podLimit, total) : Optional.empty();
    }

    private Optional<Excess> excessOfContainers(Pod pod, Map<String, Long> layerBytes, long podLimit, long volumes) {
        Path logs = paths.podLogs().resolve(PodRef.of(pod).fullName());
        long total = volumes;
        Optional<Excess> excess = Optional.empty();
        for (Container container : pod.getSpec().getContainers()) {
            long used = layerBytes.getOrDefault(container.getName(), 0L)
                    + usedBytes.applyAsLong(logs.resolve(container.getName()));
            long limit = limitOf(container);
            if (limit > 0 && used > limit && excess.isEmpty()) {
                excess = Optional.of(new Excess(
                        CONTAINER_SIGNAL,
                        "Container %s exceeded its local ephemeral storage limit \"%s\". "
                                .formatted(container.getName(), text(limit))));
            }
            total += used;
        }
        return total > podLimit
                ? Optional.of(new Excess(
                        POD_SIGNAL,
                        "Pod ephemeral local storage usage exceeds the total limit of containers %s. "
                                .formatted(text(podLimit))))
                : excess;
    }

    private static boolean isOnDisk(Volume volume) {
        return volume.getEmptyDir() != null
                && !"Memory".equals(volume.getEmptyDir().getMedium());
    }

    private static long sizeLimit(Volume volume) {
        return Optional.ofNullable(volume.getEmptyDir())
                .filter(_ -> isOnDisk(volume))
                .map(EmptyDirVolumeSource::getSizeLimit)
                .map(ResourceAmounts::whole)
                .orElse(0L);
    }

    /** The sum of the containers' limits; zero for none. */
    private static long limitOf(Pod pod) {
        return pod.getSpec().getContainers().stream()
                .mapToLong(EphemeralStorageLimits::limitOf)
                .sum();
    }

    private static long limitOf(Container container) {
        return Optional.ofNullable(container.getResources())
                .flatMap(resources -> Optional.ofNullable(resources.getLimits()))
                .map(limits -> limits.get(RESOURCE))
                .map(ResourceAmounts::whole)
                .orElse(0L);
    }

    /** Formats the size in the largest unit that gives a whole number. */
    static String text(long bytes) {
        int unit = 0;
        long amount = bytes;
        while (amount > 0 && amount % 1024 == 0 && unit < UNITS.size() - 1) {
            amount /= 1024;
            unit++;
        }
        return new Quantity(Long.toString(amount), UNITS.get(unit)).toString();
    }
}
