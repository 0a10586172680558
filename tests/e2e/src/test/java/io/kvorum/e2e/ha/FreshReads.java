package io.kvorum.e2e.ha;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.FreshRead;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Starts reads periodically, without waiting for earlier ones, and records the time of the last failure. Uses one thread per read. */
final class FreshReads implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(250);
    /** A typical {@code --request-timeout} of kubectl. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final int ENOUGH = 12;
    private static final Duration USUAL = Duration.ofSeconds(1);

    private final String target;
    private final Predicate<Duration> read;
    private final Duration pause;
    private final Duration timeout;
    private final ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();
    private final Thread thread;
    /** Start times of the reads in flight. */
    private final NavigableSet<Long> under = new ConcurrentSkipListSet<>();

    private final AtomicInteger successesInARow = new AtomicInteger();
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicLong begun = new AtomicLong(System.nanoTime());
    private final AtomicLong lastFailure = new AtomicLong(begun.get());
    private volatile boolean isOver;

    FreshReads(FreshRead read) {
        this(read, PAUSE, TIMEOUT);
    }

    /** @param timeout the timeout of connecting and of the response */
    FreshReads(FreshRead read, Duration pause, Duration timeout) {
        this(
                read.address() + ":" + read.port(),
                each -> read.get("/api/v1/nodes", each) instanceof FreshRead.Outcome.Answered answered
                        && answered.isSuccess(),
                pause,
                timeout);
    }

    /** @param read returns true if a read succeeds within the given timeout */
    FreshReads(String target, Predicate<Duration> read, Duration pause, Duration timeout) {
        this.target = target;
        this.read = read;
        this.pause = pause;
        this.timeout = timeout;
        this.thread = Thread.ofPlatform().name("fresh-reads").start(this::run);
    }

    private void run() {
        while (!isOver) {
            callers.execute(this::readOnce);
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    private void readOnce() {
        long at = System.nanoTime();
        under.add(at);
        boolean isSuccess = read.test(timeout);
        under.remove(at);
        if (isSuccess) {
            successesInARow.incrementAndGet();
        } else {
            successesInARow.set(0);
            failures.incrementAndGet();
            lastFailure.set(System.nanoTime());
        }
    }

    /** Forgets what was before. */
    void begin() {
        begun.set(System.nanoTime());
        lastFailure.set(begun.get());
        successesInARow.set(0);
        failures.set(0);
    }

    /** Waits until no read fails or is pending. */
    void awaitCalm(Duration limit) {
        Await.until(
                "reads that succeed through " + target, limit, () -> successesInARow.get() >= ENOUGH && !isAnyLate());
    }

    private boolean isAnyLate() {
        Long first = under.ceiling(Long.MIN_VALUE);
        return first != null && System.nanoTime() - first > USUAL.toNanos();
    }

    /** Time from the start until the last failed read finished; zero if none failed. */
    Duration untilAllWorked() {
        return Duration.ofNanos(lastFailure.get() - begun.get());
    }

    int failures() {
        return failures.get();
    }

    @Override
    public void close() {
        isOver = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        callers.shutdownNow();
        callers.close();
    }
}
