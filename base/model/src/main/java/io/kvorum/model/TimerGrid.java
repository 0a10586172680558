package io.kvorum.model;

import java.time.Duration;

/**
 * Makes the periodic timers of a process expire together. Waking an idle CPU and the scheduler's threads costs more than most periodic
 * checks do. The grid's phase differs between processes, so that nodes do not all send their requests at once. Thread-safe.
 */
public final class TimerGrid {
    private static final long STEP_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long ORIGIN_NANOS = System.nanoTime();

    private TimerGrid() {}

    /** Changes a pause of whole seconds by up to half a second, so that it ends on the grid. Returns any other pause unchanged. */
    public static Duration align(Duration pause) {
        return align(pause, System.nanoTime() - ORIGIN_NANOS);
    }

    static Duration align(Duration pause, long elapsedNanos) {
        if (pause.getNano() != 0 || pause.getSeconds() < 1) {
            return pause;
        }
        return pause.minusNanos(Math.floorMod(elapsedNanos + STEP_NANOS / 2, STEP_NANOS) - STEP_NANOS / 2);
    }
}
