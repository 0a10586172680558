package io.kvorum.cli.process;

import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the heap as small as the load allows. Runs until closed, on a platform thread because busy virtual threads would delay it.
 *
 * <p>Triggers a full collection when the old generation is 50% larger than after the last one. The serial collector alone lets it grow
 * to the heap limit, all of which stays resident. Also enlarges the young generation under load, and shrinks it afterwards: a small one
 * is collected many times a second, which promotes short-lived objects.
 */
public final class HeapSizeController implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final Duration FIRST_CHECK = Duration.ofSeconds(4);
    /** The minimum old generation growth that triggers a full collection; freeing less does not justify the pause. */
    private static final long LEAST_GROWTH_BYTES = 24L << 20;
    /** Growth that triggers a collection before the next check. */
    private static final long ALERT_GROWTH_BYTES = 48L << 20;

    /** An old generation size that the startup of a small cluster does not reach. */
    private static final long START_BYTES = 128L << 20;
    /** Young collections between two checks that indicate load; an idle server has one every 20 s. */
    private static final long BUSY_COLLECTIONS = 10;
    /**
     * The number of young collections that indicates continued load. It is lower for hysteresis: under the same load, a young generation
     * of twice the size is collected half as often.
     */
    private static final long STILL_BUSY_COLLECTIONS = 4;
    /** Idle checks before the young generation shrinks. Each resize costs a full collection. */
    private static final int IDLE_CHECKS = 6;

    /** The serial collector's heap. */
    interface Heap {
        long limitBytes();

        long oldBytes();

        /** Returns the old generation's size after the last full collection; 0 before the first. */
        long survivedBytes();

        /** Returns the number of young collections so far. */
        long youngCollections();

        /** Calls the listener when the old generation has reached the size that was last given to {@link #alertAt}. */
        void onAlert(Runnable listener);

        void alertAt(long oldBytes);

        /** Runs a full collection, and resizes the young generation to its maximum or minimum. */
        void collect(boolean isYoungLarge);
    }

    private final BackgroundTask task = BackgroundTask.named("heap-size")
            .onPlatformThread()
            .every(this::untilNextCheck)
            .build(this::step);
    private volatile boolean isReady;
    private final Runnable calm;
    /** Null before the first run, because finding the heap would slow down the caller of {@link #start}. */
    private @Nullable Heap processHeap;
    /** Null until the node is ready. */
    private @Nullable Long nextCheckNanos;

    private long youngCollections;
    private int idleChecks;
    private boolean isBusy;

    /** @param calm runs after startup, and once whenever the process has been idle for a minute */
    public HeapSizeController(Runnable calm) {
        this.calm = calm;
    }

    /** Starts reacting to fast growth, as when a server catches up. Does nothing with a collector that releases memory automatically. */
    public HeapSizeController start() {
        task.start();
        return this;
    }

    /** Starts the periodic checks, whose pauses would have slowed down startup. */
    public void nodeIsReady() {
        isReady = true;
        task.wake();
    }

    private void step() {
        if (processHeap == null) {
            Optional<Heap> found = SerialHeap.ofThisProcess();
            if (found.isEmpty()) {
                task.cancel();
                return;
            }
            found.get().onAlert(task::wake);
            processHeap = found.get();
        }
        Heap heap = processHeap;
        long leastAlertBytes = isReady ? 0 : START_BYTES;
        if (heap.oldBytes() >= leastAlertBytes) {
            alerted(heap);
        }
        if (isReady) {
            checkIfDue(heap);
        }
        heap.alertAt(Math.max(alertBytes(heap), leastAlertBytes));
    }

    private void checkIfDue(Heap heap) {
        if (nextCheckNanos == null) {
            youngCollections = heap.youngCollections();
            nextCheckNanos = System.nanoTime() + FIRST_CHECK.toNanos();
        } else if (System.nanoTime() - nextCheckNanos >= 0) {
            boolean isFirst = heap.survivedBytes() == 0;
            check(heap);
            if (isFirst) {
                calm.run();
            }
            nextCheckNanos = System.nanoTime() + CHECK_INTERVAL.toNanos();
        }
    }

    private Duration untilNextCheck() {
        return nextCheckNanos == null ? CHECK_INTERVAL : Duration.ofNanos(nextCheckNanos - System.nanoTime());
    }

    private static long alertBytes(Heap heap) {
        long survived = heap.survivedBytes();
        // Far below the heap limit, allow more garbage in exchange for fewer full collections.
        long growth = survived < heap.limitBytes() / 3 ? survived / 2 : survived / 4;
        return survived == 0 ? START_BYTES : survived + Math.max(growth, ALERT_GROWTH_BYTES);
    }

    /**
     * Handles an alert about old generation growth. Large objects can fill the old generation up to the heap limit between two periodic
     * checks.
     */
    void alerted(Heap heap) {
        if (heap.oldBytes() >= alertBytes(heap)) {
            heap.collect(true);
            isBusy = true;
            idleChecks = 0;
        }
    }

    void check(Heap heap) {
        boolean wasBusy = isBusy;
        followLoad(heap.youngCollections());
        long survived = heap.survivedBytes();
        boolean hasGrown = heap.oldBytes() > survived + Math.max(survived / 2, LEAST_GROWTH_BYTES);
        if (hasGrown || isBusy != wasBusy) {
            heap.collect(isBusy);
        }
        if (idleChecks == IDLE_CHECKS) {
            calm.run();
        }
    }

    private void followLoad(long collections) {
        boolean isLoaded = collections - youngCollections >= (isBusy ? STILL_BUSY_COLLECTIONS : BUSY_COLLECTIONS);
        youngCollections = collections;
        idleChecks = isLoaded ? 0 : idleChecks + 1;
        isBusy = isLoaded || (isBusy && idleChecks < IDLE_CHECKS);
    }

    @Override
    public void close() {
        task.close();
    }
}
