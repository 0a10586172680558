package io.kvorum.status.node;

import static io.kvorum.status.rule.HostLimits.MIB;

import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeMonitor.Schedule;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.linux.FileSystemUsage;
import io.kvorum.model.linux.HostResources;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.status.rule.FsyncTime;
import io.kvorum.status.rule.HostLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The checks of a host's disks and memory. Stateless. */
public final class HostMeasurements {
    private static final Duration INTERVAL = Duration.ofSeconds(20);
    /** The measurement writes to the disk, and an image pull or a start slows the disk for a few minutes. */
    private static final Schedule FSYNC =
            Schedule.every(Duration.ofHours(1)).after(Duration.ofMinutes(3)).confirmedFor(Duration.ofMinutes(5));

    private HostMeasurements() {}

    /** Returns the directories that a node writes to. Some do not exist on every node. */
    public static List<Path> directories(Path dataDir) {
        return List.of(
                dataDir,
                NodeFile.DB.in(dataDir),
                NodeFile.CONTAINERD_ROOT.in(dataDir),
                NodeFile.LOCAL_VOLUMES.in(dataDir),
                NodeFile.KUBELET_ROOT.path(),
                NodeFile.ROOT_LINK.path());
    }

    public static void addTo(NodeMonitor monitor, Path dataDir) {
        monitor.measure(
                Schedule.every(INTERVAL),
                () -> disks(
                        directories(dataDir),
                        directory ->
                                FileSystemUsage.of(directory).map(disk -> disk.without(monitor.erasable(directory)))));
        monitor.measure(Schedule.every(INTERVAL).confirmedFor(Duration.ofMinutes(2)), HostMeasurements::memory);
    }

    public static void addDatastoreTo(NodeMonitor monitor, Path directory) {
        monitor.measure(FSYNC, () -> fsync(directory));
    }

    /** Names only the first directory for each kind, because most directories share one file system. */
    static List<NodeProblem> disks(List<Path> directories, Function<Path, Optional<FileSystemUsage>> usage) {
        Map<ProblemKind, String> details = new LinkedHashMap<>();
        for (Path directory : directories) {
            usage.apply(directory).filter(disk -> disk.totalBytes() > 0).ifPresent(disk -> {
                if (HostLimits.isDiskLow(disk.freeBytes(), disk.totalBytes())) {
                    details.putIfAbsent(
                            ProblemKind.DISK_SPACE_LOW,
                            "%s has %d MiB free of %d MiB"
                                    .formatted(directory, disk.freeBytes() / MIB, disk.totalBytes() / MIB));
                }
                if (HostLimits.areInodesLow(disk.freeInodes(), disk.totalInodes())) {
                    details.putIfAbsent(
                            ProblemKind.INODES_LOW,
                            "%s has %d free inodes of %d".formatted(directory, disk.freeInodes(), disk.totalInodes()));
                }
            });
        }
        return details.entrySet().stream()
                .map(each -> new NodeProblem(each.getKey(), each.getValue()))
                .toList();
    }

    private static List<NodeProblem> memory() {
        return HostResources.LOCAL.availableBytes().filter(bytes -> bytes < HostLimits.MIN_MEMORY_BYTES).stream()
                .map(bytes -> new NodeProblem(
                        ProblemKind.MEMORY_LOW, "only %d MiB of memory are available".formatted(bytes / MIB)))
                .toList();
    }

    private static List<NodeProblem> fsync(Path directory) throws IOException {
        Duration median = FsyncTime.median(directory);
        return median.compareTo(HostLimits.SLOW_FSYNC) <= 0
                ? List.of()
                : List.of(new NodeProblem(
                                ProblemKind.FSYNC_SLOW,
                                "fsync takes %d ms in %s".formatted(median.toMillis(), directory))
                        .warningIf(median.compareTo(HostLimits.VERY_SLOW_FSYNC) > 0));
    }
}
