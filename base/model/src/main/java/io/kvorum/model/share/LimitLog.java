package io.kvorum.model.share;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs when a limit begins to act, and again only after it has not acted for five minutes. Thread-safe. */
public final class LimitLog {
    private static final Logger LOG = LoggerFactory.getLogger(LimitLog.class);
    private static final long QUIET_NANOS = Duration.ofMinutes(5).toNanos();

    private final String limit;
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime() - QUIET_NANOS);

    public LimitLog(String limit) {
        this.limit = limit;
    }

    public void reachedBy(ClientKey client) {
        long now = System.nanoTime();
        if (now - lastNanos.getAndSet(now) >= QUIET_NANOS) {
            LOG.atWarn().addKeyValue("name", limit).addKeyValue("peer", client).log("a client has reached a limit");
        }
    }
}
