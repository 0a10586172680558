package io.kvorum.network;

import io.kvorum.model.task.Threads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Reads a command's standard output or error in the background and keeps the first 4 MiB. Thread-safe. */
final class CommandOutput {
    private static final int MAX_BYTES = 4 << 20;

    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
    private final Thread reader;

    CommandOutput(InputStream stream) {
        this.reader = Threads.start("command-output", () -> read(stream));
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
            // The output so far is kept.
            return;
        }
    }

    private synchronized void keep(byte[] bytes, int length) {
        kept.write(bytes, 0, Math.min(length, MAX_BYTES - kept.size()));
    }

    /** The output until end of stream or the monotonic deadline, because a child process may hold the stream open forever. */
    String text(long endNanos) throws InterruptedException {
        reader.join(Duration.ofNanos(endNanos - System.nanoTime()));
        synchronized (this) {
            return kept.toString(StandardCharsets.UTF_8);
        }
    }
}
