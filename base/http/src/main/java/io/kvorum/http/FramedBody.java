package io.kvorum.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Pattern;

/** The body of an HTTP/1.1 response that is chunked or has a length. Closing it closes the connection. One thread reads it. */
final class FramedBody extends InputStream {
    private static final int MAX_LINE_BYTES = 4096;
    private static final Pattern DECIMAL = Pattern.compile("\\d{1,18}");
    private static final Pattern HEXADECIMAL = Pattern.compile("0*\\p{XDigit}{1,15}");

    private final InputStream in;
    private boolean hasMoreChunks;
    /** The unread bytes of the current chunk, or of a body with a length. */
    private long remaining;

    FramedBody(InputStream in, boolean isChunked, long length) {
        this.in = in;
        this.hasMoreChunks = isChunked;
        this.remaining = length;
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
            if (!hasMoreChunks && !ResponseHead.readToEmptyLine(in, new StringBuilder())) { // skips the trailers
                throw truncated();
            }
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
            throw truncated();
        }
        return result;
    }

    static EOFException truncated() {
        return new EOFException("the connection closed before the response was complete");
    }

    static long length(String digits, int radix) throws IOException {
        if (!(radix == 16 ? HEXADECIMAL : DECIMAL).matcher(digits).matches()) {
            throw new IOException("invalid length in the response: " + digits);
        }
        return Long.parseLong(digits, radix);
    }
}
