package io.kvorum.model.task;

import java.time.Duration;

/** Exponential backoff between two bounds; the delay after the first failure is {@code first}. */
public record Backoff(Duration first, Duration most) {
    /** The usual backoff of Kubernetes controllers. */
    public static final Backoff CONTROLLER = new Backoff(Duration.ofMillis(5), Duration.ofSeconds(1000));

    public Duration after(int failures) {
        if (failures <= 0) {
            return Duration.ZERO;
        }
        int doublings = Math.min(failures - 1, 40);
        double millis = first.toNanos() / 1e6 * Math.pow(2, doublings);
        return millis >= most.toMillis() ? most : Duration.ofNanos((long) (millis * 1e6));
    }
}
