package io.kvorum.serverconnection.balancer;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The health state of one server, and the open connections to it. Thread-safe.
 *
 * <pre>
 * UNKNOWN --serves--> SERVING <--serves steadily-- RETURNING
 *    |                   |                            ^  |
 *    +---- fails twice --+--------> FAILED --serves---+  |
 *                                     ^--- fails --------+
 * </pre>
 */
final class Upstream {
    /** The health states, in order of preference. */
    enum Standing {
        SERVING,
        UNKNOWN,
        RETURNING,
        FAILED
    }

    private static final Logger LOG = LoggerFactory.getLogger(Upstream.class);
    /**
     * The number of failed checks after which a server counts as failed. One missed check is tolerated, because closing connections is
     * more disruptive than waiting a second.
     */
    private static final int FAILURES = 2;

    private final ServerAddress address;
    private final long rank;
    private final Duration steady;
    private final Set<ProxiedConnection> passages = ConcurrentHashMap.newKeySet();
    private final Runnable onUsed;
    private volatile boolean isRemoved;
    private volatile boolean lastResort;
    private Standing standing = Standing.UNKNOWN;
    private int failures;
    private long returnedNanos;

    /** @param onUsed called when a server without connections gets one */
    Upstream(ServerAddress address, String spread, Duration steady, Runnable onUsed) {
        this.onUsed = onUsed;
        this.address = address;
        this.rank = mixed(spread + " " + address);
        this.steady = steady;
    }

    /** Returns a hash that differs between nodes, so that they do not all prefer the same server, and is stable across restarts. */
    private static long mixed(String text) {
        long hash = text.hashCode() * 0x9e3779b97f4a7c15L;
        hash = (hash ^ (hash >>> 32)) * 0xd6e8feb86659fd93L;
        return hash ^ (hash >>> 29);
    }

    ServerAddress address() {
        return address;
    }

    /** Returns true if this server is not in the server list: it is the configured address, or a server that was listed earlier. */
    boolean isLastResort() {
        return lastResort;
    }

    void setLastResort(boolean isLastResort) {
        lastResort = isLastResort;
    }

    long rank() {
        return rank;
    }

    synchronized Standing standing() {
        return standing;
    }

    /** Returns true if this server has just failed a check, so that the next check decides its state. */
    synchronized boolean isDoubted() {
        return failures > 0 && standing != Standing.FAILED;
    }

    /** Returns true if this server is healthy and no connection depends on it. */
    synchronized boolean isStandby() {
        return standing == Standing.SERVING && failures == 0 && passages.isEmpty();
    }

    /** Records the result of a health check or a connection. */
    void report(boolean isServing) {
        Standing before;
        Standing after;
        synchronized (this) {
            before = standing;
            failures = isServing ? 0 : failures + 1;
            standing = isServing ? better() : worse();
            after = standing;
        }
        if (after != before) {
            LOG.atInfo()
                    .addKeyValue("server", address)
                    .addKeyValue("before", before)
                    .addKeyValue("now", after)
                    .log("a server's health state changed");
            if (after == Standing.FAILED) {
                cut();
            }
        }
    }

    private Standing better() {
        return switch (standing) {
            case SERVING, UNKNOWN -> Standing.SERVING;
            case FAILED -> {
                returnedNanos = System.nanoTime();
                yield Standing.RETURNING;
            }
            case RETURNING ->
                System.nanoTime() - returnedNanos >= steady.toNanos() ? Standing.SERVING : Standing.RETURNING;
        };
    }

    private Standing worse() {
        return switch (standing) {
            case SERVING, UNKNOWN -> failures >= FAILURES ? Standing.FAILED : standing;
            case RETURNING, FAILED -> Standing.FAILED;
        };
    }

    /**
     * Registers a connection to this server. Returns false if the server has failed meanwhile; the connection then tries another server.
     */
    boolean admit(ProxiedConnection passage) {
        boolean wasUnused = passages.isEmpty();
        passages.add(passage);
        if (isRemoved) {
            passages.remove(passage);
            return false;
        }
        if (wasUnused) {
            onUsed.run();
        }
        return true;
    }

    void leave(ProxiedConnection passage) {
        passages.remove(passage);
    }

    /** Closes the connections to this server, so that clients reconnect now instead of after minutes. */
    private void cut() {
        passages.forEach(ProxiedConnection::close);
    }

    void remove() {
        isRemoved = true;
        cut();
    }
}
