package io.kvorum.kubelet.mirror;

import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A response body with a read timeout, which Java's HTTP client lacks. Reads fail when the sender stalls, for example after a power
 * failure. Not thread-safe.
 */
final class ReadTimeoutStream extends InputStream {
    private final InputStream body;
    private final Duration timeout;
    private final CountDownLatch closed = new CountDownLatch(1);
    /** A counter that is odd while a read is blocked. Only a blocked read times out, not a reader that is busy with a slow disk. */
    private final AtomicLong steps = new AtomicLong();

    /** @param timeout a read fails after one to two times this duration */
    ReadTimeoutStream(InputStream body, Duration timeout) {
        this.body = body;
        this.timeout = timeout;
        Threads.start("image-mirror-timeout", this::watch);
    }

    private void watch() {
        try {
            long before = 0;
            while (!closed.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                long now = steps.get();
                if (now == before && now % 2 == 1) {
                    body.close();
                    return;
                }
                before = now;
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        } catch (IOException broken) {
            // The reader gets the same failure.
            return;
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        steps.incrementAndGet();
        try {
            return body.read(buffer, offset, length);
        } finally {
            steps.incrementAndGet();
        }
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        body.close();
    }
}
