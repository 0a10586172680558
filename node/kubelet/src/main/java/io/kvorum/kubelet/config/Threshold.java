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
public record Threshold(Signal signal, Amount least, Amount reclaim, Optional<Duration> grace) {
    public static Threshold hard(Signal signal, Amount least) {
        return new Threshold(signal, least, Amount.NONE, Optional.empty());
    }

    public Threshold reclaiming(Amount more) {
        return new Threshold(signal, least, more, grace);
    }
}
