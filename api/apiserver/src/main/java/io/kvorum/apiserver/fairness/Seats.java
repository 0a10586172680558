package io.kvorum.apiserver.fairness;

import io.kvorum.apiserver.fairness.WaitingRequests.Ticket;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Divides the server's concurrency limit among the priority levels. Each level has nominal seats, lends spare ones, and queues requests
 * when it has none. Thread-safe; the lock is never held during I/O.
 */
final class Seats {
    /** Result of requesting seats. */
    enum Outcome {
        SEATED,
        FULL,
        TIMED_OUT
    }

    private final int total;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<String, PriorityLevel> levels = new LinkedHashMap<>();

    Seats(int total) {
        this.total = Math.max(1, total);
    }

    /** Applies the current levels. A deleted level stays until its last request finishes. */
    void configure(List<LevelSettings> now) {
        lock.lock();
        try {
            levels.values().removeIf(PriorityLevel::isIdle);
            Map<String, LevelSettings> settings = new LinkedHashMap<>();
            levels.forEach((name, level) -> settings.put(name, level.settings()));
            now.forEach(each -> settings.put(each.name(), each));
            long shares =
                    settings.values().stream().mapToLong(LevelSettings::shares).sum();
            settings.values().forEach(each -> level(each).configure(each, total, shares));
            seatWaiting();
        } finally {
            lock.unlock();
        }
    }

    /** Acquires seats, waiting if necessary. */
    Outcome take(LevelSettings settings, Ticket ticket, Duration timeout) throws InterruptedException {
        lock.lock();
        try {
            PriorityLevel level = level(settings);
            if (level.mayStart(ticket, free())) {
                level.begin(ticket);
                return Outcome.SEATED;
            }
            if (!level.mayWait(ticket)) {
                return Outcome.FULL;
            }
            level.waiting().add(ticket);
            seatWaiting();
        } finally {
            lock.unlock();
        }
        return await(settings, ticket, timeout);
    }

    private Outcome await(LevelSettings settings, Ticket ticket, Duration timeout) throws InterruptedException {
        try {
            if (ticket.admitted().await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                return Outcome.SEATED;
            }
        } catch (InterruptedException e) {
            if (!stopWaiting(settings, ticket)) {
                release(settings, ticket);
            }
            throw e;
        }
        return stopWaiting(settings, ticket) ? Outcome.TIMED_OUT : Outcome.SEATED;
    }

    /**
     * Dequeues the ticket, and dispatches requests that waited behind it and need fewer seats.
     *
     * @return false if the ticket got its seats meanwhile
     */
    private boolean stopWaiting(LevelSettings settings, Ticket ticket) {
        lock.lock();
        try {
            boolean hasWaited = level(settings).waiting().remove(ticket);
            seatWaiting();
            return hasWaited;
        } finally {
            lock.unlock();
        }
    }

    void release(LevelSettings settings, Ticket ticket) {
        lock.lock();
        try {
            level(settings).end(ticket);
            seatWaiting();
        } finally {
            lock.unlock();
        }
    }

    /** Rejects a request and returns its Retry-After in seconds. */
    int reject(LevelSettings settings) {
        lock.lock();
        try {
            return level(settings).reject(System.nanoTime());
        } finally {
            lock.unlock();
        }
    }

    /** Returns a statistic of one level; 0 for an unused level. */
    int figure(String levelName, ToIntFunction<PriorityLevel> figure) {
        lock.lock();
        try {
            PriorityLevel level = levels.get(levelName);
            return level == null ? 0 : figure.applyAsInt(level);
        } finally {
            lock.unlock();
        }
    }

    private PriorityLevel level(LevelSettings settings) {
        return levels.computeIfAbsent(settings.name(), any -> new PriorityLevel(settings));
    }

    /** Returns the number of seats that no level uses or reserves. */
    private int free() {
        int free = total;
        for (PriorityLevel level : levels.values()) {
            free -= level.held();
        }
        return free;
    }

    private void seatWaiting() {
        for (PriorityLevel next = neediest(); next != null; next = neediest()) {
            Ticket ticket = next.waiting().next();
            if (ticket != null) {
                next.waiting().remove(ticket);
                next.begin(ticket);
                ticket.admitted().countDown();
            }
        }
    }

    /** Returns the level with the lowest usage among those that can dispatch; null for none. */
    private @Nullable PriorityLevel neediest() {
        PriorityLevel neediest = null;
        for (PriorityLevel level : levels.values()) {
            if (level.isReady(free()) && (neediest == null || level.use() < neediest.use())) {
                neediest = level;
            }
        }
        return neediest;
    }
}
