package io.kvorum.process;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a command's standard output or error with bounded memory. Not thread-safe.
 *
 * <p>It never waits for the end of the stream, which a background child of the command may hold open forever.
 */
final class CommandOutput {
    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_LINE_BYTES = 16 << 20;

    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
    private final InputStream stream;
    private final int maxBytes;
    private final @Nullable Consumer<String> lines;

    private CommandOutput(InputStream stream, int maxBytes, @Nullable Consumer<String> lines) {
        this.stream = stream;
        this.maxBytes = maxBytes;
        this.lines = lines;
    }

    /** Keeps the first 4 MiB. */
    static CommandOutput kept(InputStream stream) {
        return new CommandOutput(stream, MAX_BYTES, null);
    }

    /** Passes on the first 16 MiB of each line, and keeps nothing. */
    static CommandOutput byLine(InputStream stream, Consumer<String> lines) {
        return new CommandOutput(stream, MAX_LINE_BYTES, lines);
    }

    /** Reads what the command has written so far, and returns the number of new bytes. */
    int readAvailable() throws IOException {
        byte[] bytes = stream.readNBytes(stream.available());
        int start = 0;
        for (int end = 0; lines != null && end < bytes.length; end++) {
            if (bytes[end] == '\n') {
                keep(bytes, start, end);
                lines.accept(take());
                start = end + 1;
            }
        }
        keep(bytes, start, bytes.length);
        return bytes.length;
    }

    /** Reads the rest after the command has exited, and returns the kept output. */
    String finish() throws IOException {
        readAvailable();
        if (lines != null && kept.size() > 0) {
            lines.accept(take());
        }
        return take();
    }

    private void keep(byte[] bytes, int start, int end) {
        kept.write(bytes, start, Math.min(end - start, maxBytes - kept.size()));
    }

    private String take() {
        String text = kept.toString(StandardCharsets.UTF_8);
        kept.reset();
        return text;
    }
}
