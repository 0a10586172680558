package io.kvorum.server.host;

import io.kvorum.model.OperatorError;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the clock to be set before a new cluster's CAs are created. CAs dated 1970 would expire as soon as the clock is set.
 * Stateless.
 */
public final class ClockCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ClockCheck.class);
    private static final Instant EARLIEST = Instant.parse("2024-01-01T00:00:00Z");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private ClockCheck() {}

    /** @throws OperatorError if the clock is not set in time */
    public static void await(InstantSource clock, Duration timeout) {
        Instant found = clock.instant();
        if (!found.isBefore(EARLIEST)) {
            return;
        }
        LOG.atWarn()
                .addKeyValue("clock", found)
                .log("waiting for the clock to be set before creating the cluster's CAs");
        long deadline = System.nanoTime() + timeout.toNanos();
        while (clock.instant().isBefore(EARLIEST)) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                throw new OperatorError(
                        "cannot create the cluster's CAs: the system time is %s; set the date or configure NTP"
                                .formatted(found));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }
}
