package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.CriClient;
import io.kvorum.kubelet.cgroup.PodCgroups;
import io.kvorum.kubelet.config.EvictionSignal;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.pod.runtime.RunningContainer;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Measures the pods' usage of a resource. It walks their files, so use it only under pressure. Thread-safe. */
public final class PodUsageMeter implements NodePressureEviction.Usage {
    private final CriClient cri;
    private final NodePaths paths;
    private final PodCgroups cgroups;

    public PodUsageMeter(CriClient cri, NodePaths paths, PodCgroups cgroups) {
        this.cri = cri;
        this.paths = paths;
        this.cgroups = cgroups;
    }

    @Override
    public List<PodUsage> of(EvictionSignal signal, List<Pod> pods) {
        ToLongFunction<Pod> used = switch (signal) {
            case MEMORY -> pod -> cgroups.usage(pod).workingSetBytes();
            case PIDS -> pod -> cgroups.usage(pod).tasks();
            case NODE_DISK, IMAGE_DISK -> onDisk(RunningContainer::layerBytes, BasicFileAttributes::size);
            case NODE_INODES, IMAGE_INODES ->
                onDisk(
                        container -> container
                                .stats()
                                .getWritableLayer()
                                .getInodesUsed()
                                .getValue(),
                        _ -> 1);
        };
        return pods.stream()
                .map(pod -> PodUsage.of(pod, signal, used.applyAsLong(pod)))
                .toList();
    }

    /** Counts the writable layers, deleted open files, logs and ephemeral volumes. The runtime's sizes of layers are up to ten seconds old. */
    private ToLongFunction<Pod> onDisk(
            ToLongFunction<RunningContainer> ofLayer, ToLongFunction<BasicFileAttributes> ofFile) {
        Map<String, Long> layers = RunningContainer.list(cri).stream()
                .collect(Collectors.groupingBy(container -> container.pod().uid(), Collectors.summingLong(ofLayer)));
        Set<Long> diskSizes = Stream.of(paths.kubelet(), paths.agent(), paths.containerdRoot())
                .map(directory -> directory.toFile().getTotalSpace())
                .filter(bytes -> bytes > 0)
                .collect(Collectors.toSet());
        return pod -> {
            PodRef ref = PodRef.of(pod);
            List<List<Long>> containers = cgroups.usage(pod).processesOfChildren();
            long currentLayers = containers.stream()
                    .flatMap(processes -> ProcessFiles.layer(processes.getFirst()).stream())
                    .mapToLong(layer -> sum(layer, ofFile))
                    .sum();
            long deleted = ProcessFiles.deleted(
                            containers.stream().flatMap(List::stream).toList(), diskSizes)
                    .stream()
                    .mapToLong(ofFile)
                    .sum();
            return Math.max(layers.getOrDefault(ref.uid(), 0L), currentLayers)
                    + deleted
                    + sum(paths.pod(ref.uid()).resolve("volumes/kubernetes.io~empty-dir"), ofFile)
                    + sum(paths.podLogs().resolve(ref.fullName()), ofFile);
        };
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
