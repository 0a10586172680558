package io.kvorum.http;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.eclipse.jetty.http2.frames.WindowUpdateFrame;
import org.eclipse.jetty.io.RateControl;
import org.eclipse.jetty.io.WindowRateControl;

/**
 * Limits, per connection, the HTTP/2 frames that cause work for the server without a request. Jetty counts window updates for closed
 * streams as such frames, but a Go client sends thousands of these updates while it reads a large response from its own buffer. The
 * client is therefore allowed additional window updates in proportion to the bytes that the server has sent. Used by the thread that
 * parses the connection's frames.
 */
final class FrameRateLimit implements RateControl {
    /** The limit for pings, resets and settings. An informer that closes all its watches at once sends hundreds of resets. */
    static final int FRAMES_PER_SECOND = 2000;

    /** The number of sent bytes that allows one additional window update. A Go client acknowledges at least 4 KiB per update. */
    static final int BYTES_PER_UPDATE = 1024;

    /** Limits the allowance for window updates that a long-lived connection can accumulate. */
    static final long MAX_CREDIT_BYTES = 256L << 20;

    private final RateControl limit = new WindowRateControl(FRAMES_PER_SECOND, Duration.ofSeconds(1));
    private final LongSupplier sentBytes;
    private long acknowledgedBytes;

    FrameRateLimit(LongSupplier sentBytes) {
        this.sentBytes = sentBytes;
    }

    @Override
    public boolean onEvent(Object event) {
        if (event instanceof WindowUpdateFrame) {
            long sent = sentBytes.getAsLong();
            acknowledgedBytes = Math.max(acknowledgedBytes, sent - MAX_CREDIT_BYTES);
            if (sent - acknowledgedBytes >= BYTES_PER_UPDATE) {
                acknowledgedBytes += BYTES_PER_UPDATE;
                return true;
            }
        }
        return limit.onEvent(event);
    }
}
