package io.kvorum.kubelet.node;

import java.time.Duration;
import java.time.Instant;

/**
 * Schedules Lease renewals at multiples of their interval on the wall clock, so that the datastore writes those of all nodes with one
 * sync. A wrong clock only changes the phase. Stateless.
 */
final class LeaseSchedule {
    private LeaseSchedule() {}

    /** Returns a pause between 0.1 and 1.1 intervals. The minimum prevents a second renewal after a timer that expired early. */
    static Duration untilNext(Instant now, Duration interval) {
        long intervalMillis = Math.max(1, interval.toMillis());
        long left = intervalMillis - Math.floorMod(now.toEpochMilli(), intervalMillis);
        // The extra nanosecond keeps a pause of whole seconds off the process's timer grid.
        return Duration.ofMillis(left < intervalMillis / 10 ? left + intervalMillis : left)
                .plusNanos(1);
    }
}
