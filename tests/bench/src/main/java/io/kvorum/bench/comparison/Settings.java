package io.kvorum.bench.comparison;

import java.time.Duration;

/**
 * The durations of a run.
 *
 * @param turn the warm-up time with each member as the leader
 * @param stretch the time of each load in a warm-up pass
 * @param maxPasses the maximum number of warm-up passes
 * @param cold the time measured before the warm-up
 * @param lead the unmeasured time before each scenario
 */
public record Settings(
        int rounds,
        Duration turn,
        Duration stretch,
        int maxPasses,
        Duration cold,
        Duration lead,
        Duration length,
        Duration rest,
        Duration idle,
        int failOvers) {
    public static final Settings FULL = new Settings(
            3,
            Duration.ofSeconds(8),
            Duration.ofSeconds(4),
            15,
            Duration.ofSeconds(10),
            Duration.ofSeconds(1),
            Duration.ofSeconds(4),
            Duration.ofSeconds(20),
            Duration.ofSeconds(30),
            10);
    public static final Settings QUICK = new Settings(
            1,
            Duration.ofSeconds(4),
            Duration.ofSeconds(2),
            3,
            Duration.ofSeconds(10),
            Duration.ofMillis(500),
            Duration.ofSeconds(2),
            Duration.ofSeconds(10),
            Duration.ofSeconds(10),
            3);
}
