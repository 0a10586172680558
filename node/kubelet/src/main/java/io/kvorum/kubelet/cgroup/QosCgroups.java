package io.kvorum.kubelet.cgroup;

import io.kvorum.kubelet.config.ReservedResources;
import io.kvorum.kubelet.desired.QosClass;
import io.kvorum.kubelet.linux.CgroupValues;
import io.kvorum.model.linux.CgroupUsage;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.process.CommandFailed;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Maintains the cgroups above the pods: {@code kubepods} has the node's allocatable resources, {@code burstable} the CPU weight of
 * its pods' requests, and {@code besteffort} the lowest weight. Thread-safe.
 */
public final class QosCgroups implements AutoCloseable {
    /** The resync interval, because the capacity changes when huge pages are allocated or CPUs go offline. */
    private static final Duration RESYNC = Duration.ofMinutes(1);

    /** Enough to stay above the default eviction threshold. */
    private static final long HEADROOM_BYTES = 160L << 20;

    private final CgroupManager cgroups;
    private final ReservedResources reserved;
    private final Supplier<NodeCapacity> capacity;
    private final Map<String, Long> burstableCpuMilliByPod = new ConcurrentHashMap<>();
    private final BackgroundTask task = BackgroundTask.named("qos-cgroups")
            .every(RESYNC)
            .expecting(CommandFailed.class, UncheckedIOException.class)
            .backoff(Duration.ofSeconds(1), RESYNC)
            .uninterruptible()
            .build(this::update);

    private volatile boolean areCreated;

    /** @param reserved what pods cannot use */
    public QosCgroups(CgroupManager cgroups, ReservedResources reserved, Supplier<NodeCapacity> capacity) {
        this.cgroups = cgroups;
        this.reserved = reserved;
        this.capacity = capacity;
    }

    public void start() {
        task.start();
    }

    /** Sets the CPU request that a Burstable pod adds to its class; zero once it has terminated. */
    void setBurstableRequest(String podUid, long cpuMilli) {
        Long before =
                cpuMilli == 0 ? burstableCpuMilliByPod.remove(podUid) : burstableCpuMilliByPod.put(podUid, cpuMilli);
        if (cpuMilli != (before == null ? 0 : before)) {
            task.wake();
        }
    }

    /** @throws CommandFailed if the QoS cgroups do not exist and cannot be created */
    void ensureCreated() {
        if (!areCreated) {
            update();
        }
    }

    /**
     * Updates the QoS cgroups. Synchronized so that an older sum of requests cannot overwrite a newer one; pods wait for the lock only
     * before the first update.
     */
    synchronized void update() {
        NodeCapacity node = capacity.get();
        long burstable = burstableCpuMilliByPod.values().stream()
                .mapToLong(Long::longValue)
                .sum();
        cgroups.apply(
                QosClass.GUARANTEED.cgroup(),
                CgroupValues.of(reserved.leftOf("cpu", node.cpuMilli()), 0, memoryLimit(node))
                        .withLimits(
                                reserved.leftOf("pid", node.pids()),
                                new HugePageLimits(node.hugePageKibibytes()).ofNode()));
        cgroups.apply(QosClass.BURSTABLE.cgroup(), CgroupValues.of(burstable, 0, 0));
        cgroups.apply(QosClass.BEST_EFFORT.cgroup(), CgroupValues.of(0, 0, 0));
        areCreated = true;
    }

    /** Pods that already use more than the allocatable memory, as after an upgrade, keep it. The limit then follows their usage down. */
    private long memoryLimit(NodeCapacity node) {
        CgroupUsage pods = cgroups.files().usage(cgroups.driver().path(QosClass.GUARANTEED.cgroup()));
        long ofRunningPods = pods.unreclaimableBytes() + HEADROOM_BYTES;
        long present = Math.min(pods.memoryLimit().orElse(Long.MAX_VALUE), node.memoryBytes());
        return Math.max(reserved.leftOf("memory", node.memoryBytes()), Math.min(present, ofRunningPods));
    }

    @Override
    public void close() {
        task.cancel();
    }
}
