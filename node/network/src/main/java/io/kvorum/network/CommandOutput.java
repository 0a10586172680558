package io.kvorum.network;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Keeps the first 4 MiB of a command's standard output or error. Not thread-safe.
 *
 * <p>It never waits for the end of the stream, which a background child of the command may hold open forever.
 */
final class CommandOutput {
    private static final int MAX_BYTES = 4 << 20;

    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
    private final InputStream stream;

    CommandOutput(InputStream stream) {
        this.stream = stream;
    }

    /** Reads what the command has written so far, and returns the number of new bytes. */
    int readAvailable() throws IOException {
        byte[] bytes = stream.readNBytes(stream.available());
        kept.write(bytes, 0, Math.min(bytes.length, MAX_BYTES - kept.size()));
        return bytes.length;
    }

    /** Returns the output, which is complete once the command has exited. */
    String text() throws IOException {
        readAvailable();
        return kept.toString(StandardCharsets.UTF_8);
    }
}
