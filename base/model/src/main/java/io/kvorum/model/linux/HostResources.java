package io.kvorum.model.linux;

import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The memory and the tasks of a host. In a container, the limits of its cgroup apply if they are lower than the kernel's. Thread-safe.
 *
 * @param cgroups the root of the cgroup file system
 */
public record HostResources(Path proc, Path cgroups) {
    public static final HostResources LOCAL = new HostResources(Path.of("/proc"), Path.of("/sys/fs/cgroup"));

    private static final long DEFAULT_PID_MAX = 32_768;

    /** Returns 0 if it is unknown. */
    public long memoryBytes() {
        return memoryLimit().or(() -> meminfo("MemTotal")).orElse(0L);
    }

    public Optional<Long> availableBytes() {
        Optional<Long> ofCgroup = memoryLimit().flatMap(_ -> root().availableBytes());
        return Stream.concat(meminfo("MemAvailable").stream(), ofCgroup.stream())
                .min(Long::compare);
    }

    /** The number of processes and threads that can exist. */
    public long maxTasks() {
        return taskLimit().orElseGet(this::kernelTasks);
    }

    public long tasks() {
        return taskLimit().isPresent()
                ? root().tasks()
                : new ProcFile(proc.resolve("loadavg")).match(".*/(\\d{1,18}) ").orElse(0L);
    }

    private Optional<Long> memoryLimit() {
        return root().memoryLimit().filter(limit -> limit < meminfo("MemTotal").orElse(0L));
    }

    private Optional<Long> taskLimit() {
        return root().taskLimit().filter(limit -> limit < kernelTasks());
    }

    private long kernelTasks() {
        return Stream.of("pid_max", "threads-max")
                .flatMap(name -> new ProcFile(proc.resolve("sys/kernel").resolve(name)).value().stream())
                .min(Long::compare)
                .orElse(DEFAULT_PID_MAX);
    }

    private Optional<Long> meminfo(String field) {
        return new ProcFile(proc.resolve("meminfo")).bytes(field);
    }

    private CgroupUsage root() {
        return new CgroupUsage(cgroups, "/");
    }
}
