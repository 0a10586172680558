package io.kvorum.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Waits until a condition is true. */
public final class Eventually {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Eventually() {}

    /** Retries the assertion until it passes; after a minute, throws its last failure. */
    public static void eventually(ThrowingCallable claim) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                claim.call();
                return;
            } catch (Throwable e) { // retry on any failure, not only on assertion errors
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError("not true within " + TIMEOUT + ": " + e.getMessage(), e);
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            }
        }
    }
}
