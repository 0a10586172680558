package io.kvorum.http;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.eclipse.jetty.http2.frames.WindowUpdateFrame;
import org.eclipse.jetty.io.RateControl;
import org.eclipse.jetty.io.WindowRateControl;

/**
 * Limits the HTTP/2 frames that make a server work without a request, per connection. Jetty counts window updates for closed streams
 * among them, but a Go client sends thousands of those while it reads a large response from its own buffer. So the bytes that the
 * server has sent earn the client further window updates. Used by the thread that parses the connection's frames.
 */
final class FrameRateLimit implements RateControl {
    /** Pings, resets and settings; an informer that drops all watches at once sends hundreds of resets. */
    static final int FRAMES_PER_SECOND = 2000;

    /** Go acknowledges 4 KiB at the least. */
    static final int BYTES_PER_UPDATE = 1024;

    /** Bounds what a long-lived connection can save up. */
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
