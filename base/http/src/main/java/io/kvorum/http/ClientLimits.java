package io.kvorum.http;

import java.time.Duration;

/**
 * The limits on clients that are the same for all listeners.
 *
 * @param firstByte the deadline for a new connection to send anything
 * @param firstRequest the additional time for the TLS handshake and the headers of the first request
 * @param checkInterval a connection is closed if it has no request for a whole interval, and a request is aborted if its client stalls
 *     for as long
 * @param requestBytes the heap for the open requests of authenticated clients
 */
record ClientLimits(Duration firstByte, Duration firstRequest, Duration checkInterval, long requestBytes) {
    /** The interval exceeds the idle timeout, which closes an unused connection gracefully. */
    static final ClientLimits STANDARD = new ClientLimits(
            Duration.ofSeconds(10),
            Duration.ofSeconds(20),
            Duration.ofSeconds(100),
            Runtime.getRuntime().maxMemory() / 4);
}
