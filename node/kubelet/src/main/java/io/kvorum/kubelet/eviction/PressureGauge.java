package io.kvorum.kubelet.eviction;

import io.kvorum.kubelet.config.EvictionSettings;
import io.kvorum.kubelet.config.EvictionSignal;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.eviction.Pressure.Level;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.model.linux.DiskAmount;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;

/** Measures the node's resource pressure. Thread-safe, and cheap enough to call every second. */
public final class PressureGauge {
    /** The interval between inode counts. */
    private static final Duration INODE_LOOK = Duration.ofSeconds(5);

    private final NodePaths paths;
    private final HostInfo machine;
    private final Function<Path, DiskAmount> erasable;
    private final InstantSource clock;
    private final ThresholdEvaluator history;
    private final Map<EvictionSignal, Level> inodes = new EnumMap<>(EvictionSignal.class);
    private Instant inodesRead = Instant.MIN;

    /** @param erasable the kept data on a directory's file system; it counts as available, because it gives way before any eviction */
    public PressureGauge(
            EvictionSettings settings,
            NodePaths paths,
            HostInfo machine,
            Function<Path, DiskAmount> erasable,
            InstantSource clock) {
        this.erasable = erasable;
        this.paths = paths;
        this.machine = machine;
        this.clock = clock;
        this.history = new ThresholdEvaluator(settings);
    }

    public synchronized Pressure look() {
        Instant now = clock.instant();
        Map<EvictionSignal, Level> levels = new EnumMap<>(EvictionSignal.class);
        levels.put(EvictionSignal.MEMORY, new Level(machine.memoryForPods(), machine.memoryBytes()));
        long pids = machine.largestPid();
        levels.put(EvictionSignal.PIDS, new Level(machine.availablePids(pids), pids));
        // The data directory may be on a separate disk, and etcd fails when that disk is full.
        levels.put(EvictionSignal.NODE_DISK, disk(paths.kubelet()).scarcer(disk(paths.agent())));
        levels.put(EvictionSignal.IMAGE_DISK, disk(paths.containerdRoot()));
        if (!now.isBefore(inodesRead.plus(INODE_LOOK))) {
            inodesRead = now;
            inodes.put(EvictionSignal.NODE_INODES, inodes(paths.kubelet()).scarcer(inodes(paths.agent())));
            inodes.put(EvictionSignal.IMAGE_INODES, inodes(paths.containerdRoot()));
        }
        levels.putAll(inodes);
        return history.judge(levels, now);
    }

    private Level disk(Path directory) {
        return new Level(
                machine.diskAvailableBytes(directory)
                        + erasable.apply(directory).bytes(),
                machine.diskBytes(directory));
    }

    private Level inodes(Path directory) {
        Level level = Inodes.of(directory);
        return new Level(level.available() + erasable.apply(directory).inodes(), level.capacity());
    }
}
