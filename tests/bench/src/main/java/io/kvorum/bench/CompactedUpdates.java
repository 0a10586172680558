package io.kvorum.bench;

import io.kvorum.bench.measure.Waits;
import io.kvorum.bench.measure.Window;
import io.kvorum.model.Revision;
import io.kvorum.sql.SqlStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Checks that the deletion of compacted rows keeps up with sustained updates and periodic compaction, as API servers cause them.
 * Single-use.
 */
final class CompactedUpdates {
    private static final int A_SECOND = 500;
    private static final int CLIENTS = 50;
    private static final Duration LOOK = Duration.ofMillis(250);

    private final SqlStore store;
    private final StorePuts puts;
    private final Duration length;
    private final Duration interval;

    CompactedUpdates(SqlStore store, Duration length, Duration interval) {
        this.store = store;
        this.puts = new StorePuts(store, Datastores.KEYS);
        this.length = length;
        this.interval = interval;
    }

    /**
     * @param removed the time from each compaction until its rows were deleted
     * @param lag the compacted rows that remained at the end
     */
    record Figures(
            BlockingClients.Figures updates, List<Duration> removed, long lag, long bytesBefore, long bytesAfter) {
        String lines() {
            return String.format(
                    Locale.ROOT,
                    """
                    | updates a second | %,.0f of %d |
                    | their p50, p99 | %.1f ms, %.1f ms |
                    | compacted rows gone after | %s |
                    | left at the end | %,d |
                    | file before, after | %,d MB, %,d MB |
                    """,
                    updates.perSecond(),
                    A_SECOND,
                    updates.p50Millis(),
                    updates.p99Millis(),
                    removed.stream()
                            .map(time -> String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3))
                            .toList(),
                    lag,
                    bytesBefore >> 20,
                    bytesAfter >> 20);
        }
    }

    Figures run() {
        List<Duration> removed = new ArrayList<>();
        long bytesBefore = store.databaseStatus().sizeBytes();
        Window window = Window.in(Duration.ZERO, length);
        Thread compactor = Thread.ofPlatform().start(() -> compact(window, removed));
        BlockingClients.Figures updates = puts.measure(
                CLIENTS,
                Duration.ZERO,
                length,
                Duration.ofSeconds(1).multipliedBy(CLIENTS).dividedBy(A_SECOND));
        try {
            compactor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
        return new Figures(
                updates,
                removed,
                store.databaseStatus().compactionLag(),
                bytesBefore,
                store.databaseStatus().sizeBytes());
    }

    private void compact(Window window, List<Duration> removed) {
        long next = System.nanoTime() + interval.toNanos();
        Revision kept = store.status().revision();
        while (!window.isOver(next)) {
            Waits.pause(Duration.ofNanos(next - System.nanoTime()));
            long began = System.nanoTime();
            store.compact(kept);
            kept = store.status().revision();
            next += interval.toNanos();
            while (store.databaseStatus().compactionLag() > 0 && System.nanoTime() < next) {
                Waits.pause(LOOK);
            }
            removed.add(Duration.ofNanos(System.nanoTime() - began));
        }
    }
}
