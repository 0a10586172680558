package io.kvorum.client;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Splits a stream into lines. It holds only a small buffer while it waits, because most watches are idle. Not thread-safe. */
final class LineReader {
    private static final int IDLE_BYTES = 256;
    private static final int READ_BYTES = 16 << 10;
    private static final int MAX_LINE_BYTES = 32 << 20;

    private final InputStream in;
    private byte[] buffer = new byte[IDLE_BYTES];
    private int start;
    private int end;

    LineReader(InputStream in) {
        this.in = in;
    }

    /** The next line that is not empty, without its line break; null at the end. An unfinished last line is dropped. */
    byte @Nullable [] next() throws IOException {
        int searched = 0;
        while (true) {
            for (int at = start + searched; at < end; at++) {
                if (buffer[at] == '\n') {
                    int from = start;
                    start = at + 1;
                    if (at > from) {
                        return Arrays.copyOfRange(buffer, from, at);
                    }
                }
            }
            searched = end - start;
            if (!fill()) {
                return null;
            }
        }
    }

    private boolean fill() throws IOException {
        int held = end - start;
        if (held >= MAX_LINE_BYTES) {
            throw new IOException("a line is longer than " + MAX_LINE_BYTES + " bytes");
        }
        if (held == 0 || end == buffer.length) {
            int space = Math.max(held, Math.clamp(in.available(), IDLE_BYTES, READ_BYTES));
            byte[] next = new byte[held + space];
            System.arraycopy(buffer, start, next, 0, held);
            buffer = next;
            start = 0;
            end = held;
        }
        int read = in.read(buffer, end, buffer.length - end);
        end += Math.max(read, 0);
        return read >= 0;
    }
}
