package io.kvorum.cli;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the heap as small as the load allows. Runs until closed, on a platform thread: busy virtual threads
 * would delay it.
 *
 * <p>Collects the old generation when it holds half as much again as survived the last time: the serial collector by itself lets it
 * grow to the heap's limit first, and all of that stays resident. Gives a busy process a large young generation, since a small one is
 * collected many times a second then, and what lives for that long fills the old one; and takes it back when the load has gone.
 */
final class HeapCollector implements AutoCloseable {
    private static final Duration LOOK_EVERY = Duration.ofSeconds(10);
    private static final Duration FIRST_LOOK = Duration.ofSeconds(4);
    /** A collection that frees less is not worth its pause. */
    private static final long LEAST_GROWTH_BYTES = 24L << 20;
    /** Growth at which a collection does not wait for the next look. */
    private static final long ALERT_GROWTH_BYTES = 48L << 20;

    /** More than the start of a small cluster puts into the old generation. */
    private static final long START_BYTES = 128L << 20;
    /** Collections of the young generation between two looks; an idle server has one in 20 s. */
    private static final long BUSY_COLLECTIONS = 10;
    /** The same load collects a young generation of twice the size half as often: with one limit it would change size for ever. */
    private static final long STILL_BUSY_COLLECTIONS = 4;
    /** Each change of size is a full collection, so it should last. */
    private static final int CALM_LOOKS = 6;

    /** The serial collector's heap. */
    interface Heap {
        long limitBytes();

        long oldBytes();

        /** What was left of the old generation after the last full collection; 0 before the first. */
        long survivedBytes();

        /** How often the young generation was collected so far. */
        long youngCollections();

        /** Calls the listener when the old generation has reached the size that was last given to {@link #alertAt}. */
        void onAlert(Runnable listener);

        void alertAt(long oldBytes);

        /** Collects both generations, and makes the young one as large as it may be, or as small. */
        void collect(boolean isYoungLarge);
    }

    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean isClosed;
    private volatile boolean isReady;
    private final Runnable calm;
    private long youngCollections;
    private int calmLooks;
    private boolean isBusy;

    /** @param calm runs after the start, and once after each minute with little to do */
    HeapCollector(Runnable calm) {
        this.calm = calm;
    }

    /** Begins to react to fast growth, as when a server catches up. Does nothing with a collector that returns memory by itself. */
    HeapCollector start() {
        Thread.ofPlatform()
                .daemon()
                .name("heap-collector")
                .start(() -> SerialHeap.ofThisProcess().ifPresent(this::run));
        return this;
    }

    /** Begins the regular checks, whose pauses would slow down the start. */
    void nodeIsReady() {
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
        // Far from the limit, fewer full collections are worth more garbage.
        long growth = survived < heap.limitBytes() / 16 ? survived / 2 : survived / 4;
        return survived == 0 ? START_BYTES : survived + Math.max(growth, ALERT_GROWTH_BYTES);
    }

    /** Large objects can fill the old generation up to the heap limit between two looks. */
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
