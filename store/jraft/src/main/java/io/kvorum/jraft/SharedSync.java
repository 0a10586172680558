package io.kvorum.jraft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Briefly holds the entries that can wait at an idle leader, so that every member writes them with one sync. Kubelets renew their Leases
 * at the same time, and each sync rewrites a page of an SD card. Any other entry releases the held ones, and a log that is in use delays
 * nothing. {@link Proposals} bounds the number of entries. Thread-safe.
 */
final class SharedSync {
    static final Duration WINDOW = Duration.ofMillis(200);
    static final Duration IDLE = Duration.ofSeconds(1);

    private final BiConsumer<Runnable, Duration> timer;
    private final LongSupplier nanoTime;
    /** Guarded by this, like the next field. */
    private final List<Runnable> held = new ArrayList<>();

    private long lastAppendNanos;

    SharedSync(BiConsumer<Runnable, Duration> timer, LongSupplier nanoTime) {
        this.timer = timer;
        this.nanoTime = nanoTime;
        this.lastAppendNanos = nanoTime.getAsLong();
    }

    /** @param append passes the entry to the log; runs on this thread or on another one */
    void add(boolean canWait, Runnable append) {
        if (!canWait || !hold(append)) {
            release();
            append.run();
        }
    }

    private synchronized boolean hold(Runnable append) {
        if (held.isEmpty()) {
            if (nanoTime.getAsLong() - lastAppendNanos < IDLE.toNanos()) {
                return false;
            }
            timer.accept(this::release, WINDOW);
        }
        held.add(append);
        return true;
    }

    private void release() {
        List<Runnable> appends;
        synchronized (this) {
            lastAppendNanos = nanoTime.getAsLong();
            appends = List.copyOf(held);
            held.clear();
        }
        appends.forEach(Runnable::run);
    }
}
