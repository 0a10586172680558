package io.kvorum.scheduler;

import io.kvorum.scheduler.devices.DeviceSelectors;
import java.util.random.RandomGenerator;

/**
 * The scheduler's configuration: the {@code spec.schedulerName} that it handles, the random source for tie-breaking, the host named in
 * events, and the evaluator of device selectors.
 */
public record SchedulerConfig(String schedulerName, RandomGenerator random, String host, DeviceSelectors selectors) {
    public static final String DEFAULT_NAME = "default-scheduler";

    public static SchedulerConfig defaults(RandomGenerator random, String host, DeviceSelectors selectors) {
        return new SchedulerConfig(DEFAULT_NAME, random, host, selectors);
    }
}
