package io.kvorum.kubelet.config;

import java.time.Duration;
import java.util.Optional;

/**
 * When a node is short of something.
 *
 * @param least below this it is
 * @param reclaim how much more than {@code least} must be free again until it is not
 * @param grace how long it may last before pods go, which then get time to end; empty for one that is acted upon at once
 */
public record Threshold(Signal signal, Amount least, Amount reclaim, Optional<Duration> grace) {
    public static Threshold hard(Signal signal, Amount least) {
        return new Threshold(signal, least, Amount.NONE, Optional.empty());
    }

    public Threshold reclaiming(Amount more) {
        return new Threshold(signal, least, more, grace);
    }
}
