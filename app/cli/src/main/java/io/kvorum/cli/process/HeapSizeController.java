package io.kvorum.cli.process;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the heap as small as the load allows. Runs until closed, on a platform thread because busy virtual threads would delay it.
 *
 * <p>Triggers a full collection when the old generation is 50% larger than after the last one. The serial collector alone lets it grow
 * to the heap limit, all of which stays resident. Also enlarges the young generation under load, and shrinks it afterwards: a small one
 * is collected many times a second, which promotes short-lived objects.
 */
public final class HeapSizeController implements AutoCloseable {
    private static final Duration LOOK_EVERY = Duration.ofSeconds(10);
    private static final Duration FIRST_LOOK = Duration.ofSeconds(4);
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
    private static final int CALM_LOOKS = 6;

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

    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean isClosed;
    private volatile boolean isReady;
    private final Runnable calm;
    private long youngCollections;
    private int calmLooks;
    private boolean isBusy;

    /** @param calm runs after startup, and once whenever the process has been idle for a minute */
    public HeapSizeController(Runnable calm) {
        this.calm = calm;
    }

    /** Starts reacting to fast growth, as when a server catches up. Does nothing with a collector that releases memory automatically. */
    public HeapSizeController start() {
        Thread.ofPlatform()
                .daemon()
                .name("heap-collector")
                .start(() -> SerialHeap.ofThisProcess().ifPresent(this::run));
        return this;
    }

    /** Starts the periodic checks, whose pauses would have slowed down startup. */
    public void nodeIsReady() {
        isReady = true;
        wakeUps.release();
    }

    private void run(Heap heap) {
        try {
            heap.onAlert(wakeUps::release);
            while (!isReady && !isClosed) {
                heap.alertAt(Math.max(alertBytes(heap), START_BYTES));
                wakeUps.acquire();
                if (heap.oldBytes() >= START_BYTES) {
                    alerted(heap);
                }
            }
            youngCollections = heap.youngCollections();
            long nextLook = System.nanoTime() + FIRST_LOOK.toNanos();
            while (!isClosed) {
                heap.alertAt(alertBytes(heap));
                if (wakeUps.tryAcquire(nextLook - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    alerted(heap);
                }
                if (System.nanoTime() - nextLook >= 0) {
                    boolean isFirst = heap.survivedBytes() == 0;
                    look(heap);
                    if (isFirst) {
                        calm.run();
                    }
                    nextLook = System.nanoTime() + LOOK_EVERY.toNanos();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static long alertBytes(Heap heap) {
        long survived = heap.survivedBytes();
        // Far below the heap limit, allow more garbage in exchange for fewer full collections.
        long growth = survived < heap.limitBytes() / 16 ? survived / 2 : survived / 4;
        return survived == 0 ? START_BYTES : survived + Math.max(growth, ALERT_GROWTH_BYTES);
    }

    /**
     * Handles an alert about old generation growth. Large objects can fill the old generation up to the heap limit between two periodic
     * checks.
     */
    void alerted(Heap heap) {
        if (!isClosed && heap.oldBytes() >= alertBytes(heap)) {
            heap.collect(true);
            isBusy = true;
            calmLooks = 0;
        }
    }

    void look(Heap heap) {
        boolean wasBusy = isBusy;
        followLoad(heap.youngCollections());
        long survived = heap.survivedBytes();
        boolean hasGrown = heap.oldBytes() > survived + Math.max(survived / 2, LEAST_GROWTH_BYTES);
        if (hasGrown || isBusy != wasBusy) {
            heap.collect(isBusy);
        }
        if (calmLooks == CALM_LOOKS) {
            calm.run();
        }
    }

    private void followLoad(long collections) {
        boolean isLoaded = collections - youngCollections >= (isBusy ? STILL_BUSY_COLLECTIONS : BUSY_COLLECTIONS);
        youngCollections = collections;
        calmLooks = isLoaded ? 0 : calmLooks + 1;
        isBusy = isLoaded || (isBusy && calmLooks < CALM_LOOKS);
    }

    @Override
    public void close() {
        isClosed = true;
        wakeUps.release();
    }
}
