package io.kvorum.kubelet.cgroup;

import io.kvorum.kubelet.config.ReservedResources;
import io.kvorum.kubelet.desired.QosClass;
import io.kvorum.kubelet.linux.CgroupValues;
import io.kvorum.network.CommandFailed;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the cgroups above the pods: {@code kubepods} has the node's allocatable resources, {@code burstable} the CPU weight of
 * its pods' requests, and {@code besteffort} the lowest weight. Thread-safe.
 */
public final class QosCgroups implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QosCgroups.class);
    /** The resync interval, because the capacity changes when huge pages are allocated or CPUs go offline. */
    private static final Duration RESYNC = Duration.ofMinutes(1);

    private final CgroupManager cgroups;
    private final ReservedResources reserved;
    private final Supplier<NodeCapacity> capacity;
    private final Map<String, Long> burstableCpuMilliByPod = new ConcurrentHashMap<>();
    /** Holds one entry, so that a burst of changes causes one update. */
    private final BlockingQueue<Boolean> changed = new ArrayBlockingQueue<>(1);

    private volatile boolean areCreated;
    private volatile boolean isClosed;

    /** @param reserved what pods cannot use */
    public QosCgroups(CgroupManager cgroups, ReservedResources reserved, Supplier<NodeCapacity> capacity) {
        this.cgroups = cgroups;
        this.reserved = reserved;
        this.capacity = capacity;
    }

    public void start() {
        Thread.ofVirtual().name("qos-cgroups").start(this::keepUpdated);
    }

    /** Sets the CPU request that a Burstable pod adds to its class; zero once it has terminated. */
    void setBurstableRequest(String podUid, long cpuMilli) {
        Long before =
                cpuMilli == 0 ? burstableCpuMilliByPod.remove(podUid) : burstableCpuMilliByPod.put(podUid, cpuMilli);
        if (cpuMilli != (before == null ? 0 : before)) {
            changed.offer(true);
        }
    }

    /** @throws CommandFailed if the QoS cgroups do not exist and cannot be created */
    void ensureCreated() {
        if (!areCreated) {
            update();
        }
    }

    private void keepUpdated() {
        try {
            while (!isClosed) {
                try {
                    update();
                } catch (CommandFailed failure) {
                    LOG.atWarn()
                            .addKeyValue("why", failure.getMessage())
                            .log("failed to update the QoS cgroups, will retry");
                }
                var _ = changed.poll(RESYNC.toSeconds(), TimeUnit.SECONDS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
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
                CgroupValues.of(
                                reserved.leftOf("cpu", node.cpuMilli()),
                                0,
                                reserved.leftOf("memory", node.memoryBytes()))
                        .withLimits(
                                reserved.leftOf("pid", node.pids()),
                                new HugePageLimits(node.hugePageKibibytes()).ofNode()));
        cgroups.apply(QosClass.BURSTABLE.cgroup(), CgroupValues.of(burstable, 0, 0));
        cgroups.apply(QosClass.BEST_EFFORT.cgroup(), CgroupValues.of(0, 0, 0));
        areCreated = true;
    }

    @Override
    public void close() {
        isClosed = true;
        changed.offer(true);
    }
}
