package io.kvorum.model.linux;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The usage and the limits of a cgroup with its descendants, on cgroup v2 or v1. A usage is 0 if the cgroup is missing. Thread-safe.
 *
 * @param root the root of the cgroup file system
 * @param path begins with a slash
 */
public record CgroupUsage(Path root, String path) {
    /** Includes the files of memory volumes, also after the container that wrote them has ended. */
    public long workingSetBytes() {
        long used = v2("memory.current")
                .value()
                .or(() -> v1("memory", "memory.usage_in_bytes").value())
                .orElse(0L);
        long inactive = v2("memory.stat")
                .number("inactive_file")
                .or(() -> v1("memory", "memory.stat").number("total_inactive_file"))
                .orElse(0L);
        return Math.max(0, used - inactive);
    }

    public long tasks() {
        return v2("pids.current")
                .value()
                .or(() -> v1("pids", "pids.current").value())
                .orElse(0L);
    }

    Optional<Long> memoryLimit() {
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
