package io.kvorum.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * The request line and headers of an HTTP/1.1 request, for clients that write directly to a socket. Headers are written
 * in the order they were added, and none is added automatically, not even {@code Host}. Any part that contains CR or LF
 * is rejected with an {@link IllegalArgumentException}. Not thread-safe.
 */
public final class RequestHead {
    private final StringBuilder lines = new StringBuilder();

    /** @param target the path and query, already percent-encoded */
    public RequestHead(String method, String target) {
        addLine("the request line", method + " " + target + " HTTP/1.1");
    }

    public RequestHead header(String name, String value) {
        addLine("a request header", name + ": " + value);
        return this;
    }

    /** The head in ISO-8859-1, including the empty line that terminates it. */
    public byte[] toBytes() {
        return (lines + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Writes the head and flushes the stream. */
    public void writeTo(OutputStream out) throws IOException {
        out.write(toBytes());
        out.flush();
    }

    private void addLine(String description, String line) {
        if (line.indexOf('\r') >= 0 || line.indexOf('\n') >= 0) {
            // The line is not quoted because it may contain a credential.
            throw new IllegalArgumentException(description + " must not contain CR or LF");
        }
        lines.append(line).append("\r\n");
    }
}
