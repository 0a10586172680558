package io.kvorum.http;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * The address and limits of an HTTP listener.
 *
 * @param listen the address; port 0 selects any free port
 * @param bodyLimitBytes of one request body; reading beyond it throws {@link BodyTooLarge}
 * @param headerLimitBytes of the request line and headers together
 * @param idleTimeout of a connection that has no request in progress
 * @param maxConnections of authenticated clients; unauthenticated remote and loopback clients have half as many each
 * @param compressAboveBytes responses of a known length above it are gzipped for clients that accept gzip
 */
public record HttpConfig(
        List<InetSocketAddress> listen,
        long bodyLimitBytes,
        int headerLimitBytes,
        Duration idleTimeout,
        int maxConnections,
        int compressAboveBytes) {
    /** Enough for a bearer token with many groups and for a dashboard's cookies. */
    private static final int DEFAULT_HEADER_BYTES = 64 * 1024;
    /** Matches the time for which Go clients keep an idle connection open. */
    private static final Duration DEFAULT_IDLE_TIMEOUT = Duration.ofSeconds(90);

    private static final int DEFAULT_MAX_CONNECTIONS = 4000;
    private static final int DEFAULT_COMPRESS_ABOVE_BYTES = 1024;

    public HttpConfig {
        listen = List.copyOf(listen);
    }

    public static HttpConfig listeningOn(InetSocketAddress... addresses) {
        return new HttpConfig(
                List.of(addresses),
                HttpLimits.DEFAULT_BODY_BYTES,
                DEFAULT_HEADER_BYTES,
                DEFAULT_IDLE_TIMEOUT,
                DEFAULT_MAX_CONNECTIONS,
                DEFAULT_COMPRESS_ABOVE_BYTES);
    }
}
