package io.kvorum.etcdserver.watch;

import java.util.concurrent.atomic.LongAdder;

/** Counts watch streams, watches and events. Thread-safe. */
public final class WatchMetrics {
    private final LongAdder streams = new LongAdder();
    private final LongAdder watches = new LongAdder();
    private final LongAdder waiting = new LongAdder();
    private final LongAdder events = new LongAdder();

    void streamOpened() {
        streams.increment();
    }

    void streamClosed() {
        streams.decrement();
    }

    void watchOpened() {
        watches.increment();
    }

    void watchClosed() {
        watches.decrement();
    }

    /** Counts a watch that is blocked by a slow client. */
    void waits() {
        waiting.increment();
    }

    void waitsNoMore() {
        waiting.decrement();
    }

    void carried(int count) {
        events.add(count);
    }

    public long streams() {
        return streams.sum();
    }

    public long watches() {
        return watches.sum();
    }

    public long waiting() {
        return waiting.sum();
    }

    public long events() {
        return events.sum();
    }
}
