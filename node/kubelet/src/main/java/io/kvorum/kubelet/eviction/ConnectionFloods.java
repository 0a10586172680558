package io.kvorum.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.cgroup.PodCgroups;
import io.kvorum.model.linux.ProcFile;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the pods that have thousands of TCP connections. Stateless. */
public final class ConnectionFloods {
    private static final long MANY = 4000;
    private static final Path PROC = Path.of("/proc");

    private ConnectionFloods() {}

    /** Reads one file unless there is a flood, because the kernel counts the allocated sockets of all network namespaces together. */
    public static List<Pod> among(List<Pod> pods, PodCgroups cgroups) {
        if (new ProcFile(PROC.resolve("net/sockstat")).number("TCP:.* alloc").orElse(0L) < MANY) {
            return List.of();
        }
        return pods.stream()
                .filter(pod -> !Boolean.TRUE.equals(pod.getSpec().getHostNetwork()))
                .filter(pod -> cgroups.usage(pod).processesOfChildren().stream()
                        .limit(1)
                        .anyMatch(processes -> socketsOf(processes.getFirst()) >= MANY))
                .toList();
    }

    private static long socketsOf(long process) {
        return Stream.of("sockstat", "sockstat6")
                .map(name -> new ProcFile(PROC.resolve(process + "/net/" + name)))
                .mapToLong(file -> file.number("TCP6?: inuse").orElse(0L))
                .sum();
    }
}
