package io.kvorum.model.linux;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The usage and the limits of a cgroup with its descendants, on cgroup v2 or v1. A usage is 0 if the cgroup is missing. Thread-safe.
 *
 * @param root the root of the cgroup file system
 * @param path begins with a slash
 */
public record CgroupUsage(Path root, String path) {
    /** Includes the files of memory volumes, also after the container that wrote them has ended. */
    public long workingSetBytes() {
        return Math.max(0, usedBytes() - statistic("inactive_file"));
    }

    /** Omits all caches, as the kernel's MemAvailable does. */
    public long unreclaimableBytes() {
        return Math.max(0, workingSetBytes() - statistic("active_file") - kernelCacheBytes());
    }

    /** cgroup v1 shows only the sum of the kernel's memory. It is large only with many cached files. */
    private long kernelCacheBytes() {
        return v1("memory", "memory.kmem.usage_in_bytes").value().orElseGet(() -> statistic("slab_reclaimable"));
    }

    /** Empty if the cgroup has no limit. */
    public Optional<Long> availableBytes() {
        return memoryLimit().map(limit -> Math.max(0, limit - unreclaimableBytes()));
    }

    private long usedBytes() {
        return v2("memory.current")
                .value()
                .or(() -> v1("memory", "memory.usage_in_bytes").value())
                .orElse(0L);
    }

    private long statistic(String name) {
        return v2("memory.stat")
                .number(name)
                .or(() -> v1("memory", "memory.stat").number("total_" + name))
                .orElse(0L);
    }

    public long tasks() {
        return v2("pids.current")
                .value()
                .or(() -> v1("pids", "pids.current").value())
                .orElse(0L);
    }

    /** Returns the process IDs of each child cgroup that has any. */
    public List<List<Long>> processesOfChildren() {
        return children()
                .map(child -> new ProcFile(child.resolve("cgroup.procs")).values())
                .filter(processes -> !processes.isEmpty())
                .toList();
    }

    /** Returns true if one of the cgroup's children has used up its own limit of tasks, such as systemd's {@code DefaultTasksMax}. */
    public boolean hasChildWithoutFreeTasks() {
        return children()
                .anyMatch(child -> new ProcFile(child.resolve("pids.max"))
                        .value()
                        .filter(limit -> new ProcFile(child.resolve("pids.current"))
                                        .value()
                                        .orElse(0L)
                                >= limit - limit / 100)
                        .isPresent());
    }

    private Stream<Path> children() {
        return Stream.of(root, root.resolve("pids"))
                .flatMap(hierarchy -> Stream.ofNullable(
                        hierarchy.resolve(path.substring(1)).toFile().listFiles(File::isDirectory)))
                .flatMap(Stream::of)
                .map(File::toPath);
    }

    public Optional<Long> memoryLimit() {
        return v2("memory.max")
                .value()
                .or(() -> v1("memory", "memory.limit_in_bytes").value());
    }

    Optional<Long> taskLimit() {
        return v2("pids.max").value().or(() -> v1("pids", "pids.max").value());
    }

    private ProcFile v2(String file) {
        return new ProcFile(root.resolve(path.substring(1)).resolve(file));
    }

    private ProcFile v1(String controller, String file) {
        return new ProcFile(root.resolve(controller).resolve(path.substring(1)).resolve(file));
    }
}
