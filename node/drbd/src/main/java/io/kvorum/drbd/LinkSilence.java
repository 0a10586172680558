package io.kvorum.drbd;

import io.kvorum.model.IpFamily;
import io.kvorum.network.NftTables;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops the packets of a working link until DRBD times out. An abrupt disconnection would freeze the owner while a flush is in flight,
 * which then never completes. Without responses, the application stops writing before the freeze begins. Used once, by one thread.
 */
final class LinkSilence implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkSilence.class);
    private static final Duration LIMIT = Duration.ofSeconds(8);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** A test of the device. */
    interface Condition {
        boolean holds() throws IOException;
    }

    private final int port;
    private final String table;
    private boolean isLoaded;

    LinkSilence(int port) {
        this.port = port;
        this.table = "kvorum-drbd-" + port;
    }

    /** Returns at once if the host cannot load the rules, because the link must end anyway. */
    void keepWhile(Condition isConnected) throws IOException {
        try {
            // The port expires, in case this process is killed.
            NftTables.load(IpFamily.IPV4, """
            table inet %1$s
            delete table inet %1$s
            table inet %1$s {
              set ports { type inet_service; flags timeout; elements = { %2$s timeout 20s }; }
              chain input { type filter hook input priority -10; tcp sport @ports drop; tcp dport @ports drop; }
              chain output { type filter hook output priority -10; tcp sport @ports drop; tcp dport @ports drop; }
            }
            """.formatted(table, port));
            isLoaded = true;
        } catch (CommandFailed e) {
            LOG.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to block a replication link before closing it");
            return;
        }
        long endNanos = System.nanoTime() + LIMIT.toNanos();
        while (isConnected.holds() && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    @Override
    public void close() {
        if (isLoaded) {
            NftTables.load(IpFamily.IPV4, "table inet %1$s\ndelete table inet %1$s\n".formatted(table));
        }
    }
}
