package io.kvorum.apiserver.proxy;

import io.kvorum.http.Headers;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;

/** The body of an HTTP/1.1 response on a connection that is not reused. Closing it closes the connection. One thread reads it. */
final class FramedBody extends InputStream {
    private static final int MAX_LINE_BYTES = 4096;

    private final InputStream in;
    private boolean hasMoreChunks;
    /** The unread bytes of the current chunk, or of a body with a length. */
    private long remaining;

    private FramedBody(InputStream in, boolean isChunked, long length) {
        this.in = in;
        this.hasMoreChunks = isChunked;
        this.remaining = length;
    }

    static InputStream of(InputStream in, Headers headers) throws IOException {
        if (headers.first("Transfer-Encoding")
                .orElse("")
                .toLowerCase(Locale.ROOT)
                .contains("chunked")) {
            return new FramedBody(in, true, 0);
        }
        Optional<String> length = headers.first("Content-Length");
        return length.isPresent() ? new FramedBody(in, false, length(length.get(), 10)) : in;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (remaining == 0 && hasMoreChunks) {
            String line = line(); // empty at the end of the previous chunk
            remaining = length((line.isEmpty() ? line() : line).split(";", 2)[0].strip(), 16);
            hasMoreChunks = remaining > 0;
        }
        if (remaining == 0) {
            return -1;
        }
        int count = requireData(in.read(buffer, offset, (int) Math.min(length, remaining)));
        remaining -= count;
        return count;
    }

    @Override
    public int available() throws IOException {
        return (int) Math.min(remaining, in.available());
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = requireData(in.read()); next != '\n'; next = requireData(in.read())) {
            if (line.length() == MAX_LINE_BYTES) {
                throw new IOException("a chunk header is longer than " + MAX_LINE_BYTES + " bytes");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private static int requireData(int result) throws EOFException {
        if (result < 0) {
            throw new EOFException("the connection closed before the response was complete");
        }
        return result;
    }

    private static long length(String digits, int radix) throws IOException {
        if (!digits.matches(radix == 16 ? "\\p{XDigit}{1,15}" : "\\d{1,18}")) {
            throw new IOException("invalid length in the response: " + digits);
        }
        return Long.parseLong(digits, radix);
    }
}
