package io.kvorum.jraft.time;

import io.kvorum.raft.LogUnavailable;
import java.time.Duration;

/** A deadline that a sequence of waits shares. */
public record Deadline(long nanos) {
    public static final String TIME_IS_OVER = "time is over while waiting to ";

    public static Deadline in(Duration time) {
        return new Deadline(System.nanoTime() + time.toNanos());
    }

    public Duration remaining() {
        return Duration.ofNanos(Math.max(0, nanos - System.nanoTime()));
    }

    /** This deadline, limited to the given time from now. */
    public Deadline atMost(Duration time) {
        return remaining().compareTo(time) > 0 ? in(time) : this;
    }

    public boolean isOver() {
        return nanos - System.nanoTime() <= 0;
    }

    /** Waits briefly; throws if the deadline has passed. */
    public void pause(String what) {
        if (isOver()) {
            throw new LogUnavailable(TIME_IS_OVER + what);
        }
        try {
            Thread.sleep(Math.min(20, remaining().toMillis() + 1));
        } catch (InterruptedException e) {
            throw interrupted(what, e);
        }
    }

    public LogUnavailable interrupted(String what, InterruptedException e) {
        Thread.currentThread().interrupt();
        return new LogUnavailable("interrupted while waiting to " + what, e);
    }
}
