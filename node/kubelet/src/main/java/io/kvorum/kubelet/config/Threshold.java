package io.kvorum.kubelet.config;

import java.time.Duration;
import java.util.Optional;

/**
 * An eviction threshold.
 *
 * @param least the node is under pressure when less than this is available
 * @param reclaim the amount above {@code least} that must be available before the pressure ends
 * @param grace how long a soft threshold may be exceeded before pods are evicted gracefully; empty for a hard threshold
 */
public record Threshold(EvictionSignal signal, ThresholdValue least, ThresholdValue reclaim, Optional<Duration> grace) {
    public static Threshold hard(EvictionSignal signal, ThresholdValue least) {
        return new Threshold(signal, least, ThresholdValue.NONE, Optional.empty());
    }

    public Threshold reclaiming(ThresholdValue more) {
        return new Threshold(signal, least, more, grace);
    }
}
