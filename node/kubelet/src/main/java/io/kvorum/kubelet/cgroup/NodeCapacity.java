package io.kvorum.kubelet.cgroup;

import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.kubelet.linux.HugePages;
import java.util.SortedMap;

/**
 * The resources of the host.
 *
 * @param pids without those that the node reserves for itself
 * @param hugePageKibibytes by resource name
 */
public record NodeCapacity(long cpuMilli, long memoryBytes, long pids, SortedMap<String, Long> hugePageKibibytes) {
    public static NodeCapacity read() {
        HostInfo host = new HostInfo();
        return new NodeCapacity(host.processors() * 1000L, host.memoryBytes(), host.podPids(), HugePages.kibibytes());
    }
}
