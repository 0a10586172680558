package io.kvorum.volumebackup;

import io.kvorum.restic.BackupFailed;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Gives each namespace an equal share of the remaining time, and each of its tasks an equal part of that. The tasks that ran out of time
 * then share what the others have left. Not thread-safe.
 */
final class TimeShares<T> {
    private static final int ROUNDS = 2;

    /** Work that runs its deadline regularly, and handles the {@link BackupFailed} that this throws. */
    interface Work<T> {
        void run(T task, Runnable deadline) throws InterruptedException;
    }

    private final LongSupplier nanoTime;
    private final long endNanos;

    TimeShares(Duration limit, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.endNanos = nanoTime.getAsLong() + limit.toNanos();
    }

    void run(List<T> tasks, Function<T, String> namespaceOf, Work<T> work) throws InterruptedException {
        List<T> due = tasks;
        for (int round = 0; round < ROUNDS && endNanos - nanoTime.getAsLong() > 0; round++) {
            List<T> late = new ArrayList<>();
            Deque<List<T>> namespaces = new ArrayDeque<>(due.stream()
                    .collect(Collectors.groupingBy(namespaceOf, LinkedHashMap::new, Collectors.toList()))
                    .values());
            while (!namespaces.isEmpty()) {
                long end = share(endNanos, namespaces.size());
                List<T> own = namespaces.removeFirst();
                for (int at = 0; at < own.size(); at++) {
                    if (!finishes(own.get(at), share(end, own.size() - at), work)) {
                        late.add(own.get(at));
                    }
                }
            }
            due = late;
        }
    }

    private boolean finishes(T task, long end, Work<T> work) throws InterruptedException {
        var isLate = new AtomicBoolean();
        work.run(task, () -> {
            if (nanoTime.getAsLong() - end > 0) {
                isLate.set(true);
                throw new BackupFailed("it did not finish within its share of --backup-timeout");
            }
        });
        return !isLate.get();
    }

    private long share(long end, int parties) {
        long now = nanoTime.getAsLong();
        return now + (end - now) / parties;
    }
}
