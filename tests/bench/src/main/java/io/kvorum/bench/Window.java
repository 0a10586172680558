package io.kvorum.bench;

import java.time.Duration;

/** The measured interval, in {@link System#nanoTime()}. The load runs unmeasured before it. */
record Window(long from, long until) {
    static Window in(Duration lead, Duration length) {
        long from = System.nanoTime() + lead.toNanos();
        return new Window(from, from + length.toNanos());
    }

    boolean holds(long instant) {
        return instant - from >= 0 && instant - until < 0;
    }

    boolean isOver(long instant) {
        return instant - until >= 0;
    }

    void awaitStart() {
        Waits.pause(Duration.ofNanos(from - System.nanoTime()));
    }

    void awaitEnd() {
        Waits.pause(Duration.ofNanos(until - System.nanoTime()));
    }

    double seconds() {
        return (until - from) / 1e9;
    }
}
