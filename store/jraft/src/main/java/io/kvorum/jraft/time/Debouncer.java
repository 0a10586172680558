package io.kvorum.jraft.time;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Runs an action once an observed number has stayed unchanged for a given time. Each call of {@link #begin} causes one run. Thread-safe.
 */
public final class Debouncer {
    private final ScheduledExecutorService timers;
    private final Duration rest;
    private final LongSupplier number;
    private final Runnable act;

    public Debouncer(ScheduledExecutorService timers, Duration rest, LongSupplier number, Runnable act) {
        this.timers = timers;
        this.rest = rest;
        this.number = number;
        this.act = act;
    }

    public void begin() {
        lookLater(number.getAsLong());
    }

    private void lookLater(long seen) {
        timers.schedule(() -> look(seen), rest.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void look(long seen) {
        long now = number.getAsLong();
        if (now == seen) {
            act.run();
        } else {
            lookLater(now);
        }
    }
}
