package io.kvorum.backups.storage;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the total rate of some streams. Thread-safe. */
public final class BandwidthLimit {
    private static final int STEP_BYTES = 16 << 10;
    private static final long BURST_NANOS = Duration.ofMillis(50).toNanos();

    private final long bytesPerSecond;
    private final AtomicLong freeAtNanos = new AtomicLong(System.nanoTime());

    /** @param bytesPerSecond 0 for no limit */
    public BandwidthLimit(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    Duration timeFor(long bytes) {
        return bytesPerSecond == 0 ? Duration.ZERO : Duration.ofSeconds(bytes).dividedBy(bytesPerSecond);
    }

    InputStream applyTo(InputStream source) {
        return bytesPerSecond == 0
                ? source
                : new FilterInputStream(source) {
                    @Override
                    public int read(byte[] target, int offset, int length) throws IOException {
                        int count = super.read(target, offset, Math.min(length, STEP_BYTES));
                        await(Math.max(0, count));
                        return count;
                    }
                };
    }

    private void await(int bytes) throws InterruptedIOException {
        long now = System.nanoTime();
        long due = freeAtNanos.updateAndGet(
                free -> Math.max(free, now - BURST_NANOS) + timeFor(bytes).toNanos());
        try {
            TimeUnit.NANOSECONDS.sleep(due - now);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the upload was interrupted");
        }
    }
}
