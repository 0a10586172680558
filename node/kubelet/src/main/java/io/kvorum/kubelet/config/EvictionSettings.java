package io.kvorum.kubelet.config;

import io.kvorum.model.linux.DiskAmount;
import io.kvorum.model.linux.FileSystemUsage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Settings of node-pressure eviction.
 *
 * @param transition how long a pressure condition stays set after it was last true, which prevents flapping
 * @param longestGrace the maximum termination grace period of a soft eviction
 */
public record EvictionSettings(List<Threshold> thresholds, Duration transition, Duration longestGrace) {
    public EvictionSettings {
        thresholds = List.copyOf(thresholds);
    }

    static EvictionSettings of(KubeletSettings settings) {
        List<Threshold> thresholds = new ArrayList<>();
        settings.get(KubeletOptions.EVICTION_HARD)
                .forEach((signal, least) -> least.ifPresent(amount -> thresholds.add(Threshold.hard(signal, amount))));
        settings.get(KubeletOptions.EVICTION_SOFT)
                .forEach((signal, least) -> least.ifPresent(amount -> thresholds.add(soft(signal, amount, settings))));
        Map<EvictionSignal, Optional<ThresholdValue>> reclaim = settings.get(KubeletOptions.EVICTION_MINIMUM_RECLAIM);
        thresholds.replaceAll(threshold -> threshold.reclaiming(
                reclaim.getOrDefault(threshold.signal(), Optional.empty()).orElse(ThresholdValue.NONE)));
        return new EvictionSettings(
                thresholds,
                settings.get(KubeletOptions.EVICTION_PRESSURE_TRANSITION_PERIOD),
                settings.get(KubeletOptions.EVICTION_MAX_POD_GRACE_PERIOD));
    }

    /** Returns the highest of the hard and soft thresholds, for a file system of this size. */
    public DiskAmount diskThreshold(FileSystemUsage disk) {
        return new DiskAmount(highest(true, disk.totalBytes()), highest(false, disk.totalInodes()));
    }

    private long highest(boolean isInBytes, long capacity) {
        return thresholds.stream()
                .filter(each -> each.signal().condition() == EvictionSignal.Condition.DISK
                        && each.signal().isInBytes() == isInBytes)
                .mapToLong(each -> each.least().in(capacity))
                // An absolute threshold for the node's large disk says nothing about a smaller one.
                .filter(least -> least < capacity)
                .max()
                .orElse(0);
    }

    private static Threshold soft(EvictionSignal signal, ThresholdValue least, KubeletSettings settings) {
        Duration grace = settings.get(KubeletOptions.EVICTION_SOFT_GRACE_PERIOD).get(signal);
        if (grace == null) {
            throw settings.invalid(
                    KubeletOptions.EVICTION_SOFT_GRACE_PERIOD,
                    "set for %1$s too, such as %1$s=1m30s".formatted(signal.text()));
        }
        return new Threshold(signal, least, ThresholdValue.NONE, Optional.of(grace));
    }
}
