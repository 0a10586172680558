package io.kvorum.bench.measure;

import java.time.Duration;

/** The measured interval, in {@link System#nanoTime()}. The load runs unmeasured before it. */
public record Window(long from, long until) {
    public static Window in(Duration lead, Duration length) {
        long from = System.nanoTime() + lead.toNanos();
        return new Window(from, from + length.toNanos());
    }

    public boolean holds(long instant) {
        return instant - from >= 0 && instant - until < 0;
    }

    public boolean isOver(long instant) {
        return instant - until >= 0;
    }

    public void awaitStart() {
        Waits.pause(Duration.ofNanos(from - System.nanoTime()));
    }

    public void awaitEnd() {
        Waits.pause(Duration.ofNanos(until - System.nanoTime()));
    }

    public double seconds() {
        return (until - from) / 1e9;
    }
}
