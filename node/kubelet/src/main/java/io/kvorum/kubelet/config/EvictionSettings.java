package io.kvorum.kubelet.config;

import java.time.Duration;
import java.util.List;

/**
 * When pods have to go.
 *
 * @param transition how long a condition is shown after it was last true, so that it does not come and go
 * @param longestGrace how much time pods get to end when a threshold has a grace period
 */
public record EvictionSettings(List<Threshold> thresholds, Duration transition, Duration longestGrace) {
    public EvictionSettings {
        thresholds = List.copyOf(thresholds);
    }

    /** Disk as K3s has it, which suits small ones better than upstream's 10 and 15 %; all else as upstream. */
    public static EvictionSettings usual() {
        Amount fivePercent = Amount.percent(5);
        Amount tenPercent = Amount.percent(10);
        return new EvictionSettings(
                List.of(
                        Threshold.hard(Signal.MEMORY, Amount.of(100L << 20)),
                        Threshold.hard(Signal.NODE_DISK, fivePercent).reclaiming(tenPercent),
                        Threshold.hard(Signal.IMAGE_DISK, fivePercent).reclaiming(tenPercent),
                        Threshold.hard(Signal.NODE_INODES, fivePercent),
                        Threshold.hard(Signal.IMAGE_INODES, fivePercent),
                        Threshold.hard(Signal.PIDS, fivePercent)),
                Duration.ofMinutes(5),
                Duration.ZERO);
    }
}
