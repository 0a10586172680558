package io.kvorum.status.rule;

import java.time.Duration;
import java.time.Instant;

/** Compares this host's clock with a time in a response. Stateless. */
public final class ClockOffsets {
    private ClockOffsets() {}

    /** Returns the smallest offset that explains the other host's time, so that a slow response is not mistaken for a wrong clock. */
    public static Duration ahead(Instant sent, Instant other, Instant received) {
        if (other.isAfter(received)) {
            return Duration.between(received, other);
        }
        return other.isBefore(sent) ? Duration.between(sent, other) : Duration.ZERO;
    }
}
