package io.kvorum.network;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** What a program writes to one of its two outputs, read as it comes; of much, the first 4 MiB are kept. Any thread. */
final class CommandOutput {
    private static final int MOST_BYTES = 4 << 20;

    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
    private final Thread reader;

    CommandOutput(InputStream stream) {
        this.reader = Thread.ofVirtual().name("command-output").start(() -> read(stream));
    }

    private void read(InputStream stream) {
        byte[] buffer = new byte[8192];
        try (stream) {
            int length = stream.read(buffer);
            while (length >= 0) {
                keep(buffer, length);
                length = stream.read(buffer);
            }
        } catch (IOException ended) {
            // What there is has been kept.
            return;
        }
    }

    private synchronized void keep(byte[] bytes, int length) {
        kept.write(bytes, 0, Math.min(length, MOST_BYTES - kept.size()));
    }

    /** All of it, or what has come until the time by the monotonic clock: somebody else may hold the output open for good. */
    String text(long endNanos) throws InterruptedException {
        reader.join(Duration.ofNanos(endNanos - System.nanoTime()));
        synchronized (this) {
            return kept.toString(StandardCharsets.UTF_8);
        }
    }
}
