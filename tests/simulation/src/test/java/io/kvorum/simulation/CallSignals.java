package io.kvorum.simulation;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Carries progress signals from the threads of calls to the simulation thread. Bounded by the number of calls in flight. Any thread may
 * signal; only the simulation thread receives.
 */
final class CallSignals {
    private static final long TIMEOUT_SECONDS = 20;

    private final LinkedBlockingQueue<Runnable> rings = new LinkedBlockingQueue<>();

    /** @param ring runs on the simulation thread */
    void ring(Runnable ring) {
        rings.add(ring);
    }

    /** Handles signals until the condition holds. A call in flight must cause that. */
    void listenUntil(String what, BooleanSupplier condition) {
        try {
            while (!condition.getAsBoolean()) {
                Runnable ring = rings.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                Violation.unless(ring != null, "every call ends", "nothing came of: %s", what);
                if (ring != null) {
                    ring.run();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting: " + what, e);
        }
    }

    /** Handles signals and polls until the condition holds. */
    void lookUntil(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!condition.getAsBoolean()) {
            Violation.unless(System.nanoTime() < deadline, "every call ends", "nothing came of: %s", what);
            Runnable ring = rings.poll();
            if (ring == null) {
                LockSupport.parkNanos(10_000);
            } else {
                ring.run();
            }
        }
    }
}
