package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.runtime.ContainerStats;
import io.kvorum.kubelet.config.EvictionSignal;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.pod.runtime.PodLabels;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Measures the pods' usage of a resource. It walks their files, so use it only under pressure. Thread-safe. */
public final class PodUsageMeter implements NodePressureEviction.Usage {
    private final CriClient cri;
    private final NodePaths paths;

    public PodUsageMeter(CriClient cri, NodePaths paths) {
        this.cri = cri;
        this.paths = paths;
    }

    @Override
    public List<PodUsage> of(EvictionSignal signal, List<Pod> pods) {
        Map<String, Long> byContainers = new HashMap<>();
        for (ContainerStats stats : cri.containerStats()) {
            PodLabels.podOf(stats.getAttributes().getLabelsMap())
                    .ifPresent(pod -> byContainers.merge(pod.uid(), used(signal, stats), Long::sum));
        }
        return pods.stream()
                .map(pod -> PodUsage.of(
                        pod,
                        signal,
                        byContainers.getOrDefault(pod.getMetadata().getUid(), 0L) + ofFiles(signal, PodRef.of(pod))))
                .toList();
    }

    private static long used(EvictionSignal signal, ContainerStats stats) {
        return switch (signal) {
            case MEMORY -> stats.getMemory().getWorkingSetBytes().getValue();
            case NODE_DISK, IMAGE_DISK ->
                stats.getWritableLayer().getUsedBytes().getValue();
            case NODE_INODES, IMAGE_INODES ->
                stats.getWritableLayer().getInodesUsed().getValue();
            case PIDS -> 0;
        };
    }

    /** The usage of the pod's logs and ephemeral volumes. */
    private long ofFiles(EvictionSignal signal, PodRef pod) {
        ToLongFunction<BasicFileAttributes> count = switch (signal) {
            case MEMORY, PIDS -> file -> 0;
            case NODE_DISK, IMAGE_DISK -> BasicFileAttributes::size;
            case NODE_INODES, IMAGE_INODES -> file -> 1;
        };
        return signal == EvictionSignal.MEMORY || signal == EvictionSignal.PIDS
                ? 0
                : sum(paths.pod(pod.uid()).resolve("volumes/kubernetes.io~empty-dir"), count)
                        + sum(paths.podLogs().resolve(pod.fullName()), count);
    }

    /**
     * Sums {@code count} over the files in a directory tree. Stays on the directory's file system, so that tmpfs is not counted. Skips
     * files that are deleted during the walk.
     */
    private static long sum(Path directory, ToLongFunction<BasicFileAttributes> count) {
        if (!Files.isDirectory(directory)) {
            return 0;
        }
        long[] sum = {0};
        try {
            Object device = Files.getAttribute(directory, "unix:dev");
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path each, BasicFileAttributes attributes) throws IOException {
                    return Files.getAttribute(each, "unix:dev").equals(device)
                            ? FileVisitResult.CONTINUE
                            : FileVisitResult.SKIP_SUBTREE;
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    sum[0] += count.applyAsLong(attributes);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException vanished) {
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path each, @Nullable IOException vanished) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException vanished) {
            return sum[0];
        }
        return sum[0];
    }
}
