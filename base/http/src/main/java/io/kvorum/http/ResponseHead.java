package io.kvorum.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The status line and headers of an HTTP/1.1 response, for clients that read directly from a socket. Not thread-safe. */
public record ResponseHead(String statusLine, int status, Headers headers) {
    private static final int MAX_BYTES = 64 * 1024;
    private static final Pattern STATUS_LINE = Pattern.compile("(?is)HTTP/\\S+ +(\\d{3})(\\s.*)?");

    /** Reads no further than the headers, because another protocol may follow. */
    public static ResponseHead read(InputStream in) throws IOException {
        var text = new StringBuilder();
        if (!readToEmptyLine(in, text)) {
            throw text.length() < MAX_BYTES
                    ? FramedBody.truncated()
                    : new IOException("the response header is longer than " + MAX_BYTES + " bytes");
        }
        return parse(text);
    }

    /** Like {@link #read}, but accepts a head that ends early or is too long, as far as it was read. */
    public static ResponseHead readPartial(InputStream in) throws IOException {
        var text = new StringBuilder();
        if (!readToEmptyLine(in, text) && text.isEmpty()) {
            throw new EOFException("EOF");
        }
        return parse(text);
    }

    /** Returns false if the input or the size limit ends before an empty line. */
    static boolean readToEmptyLine(InputStream in, StringBuilder text) throws IOException {
        boolean isLineEmpty = true;
        while (text.length() < MAX_BYTES) {
            int next = in.read();
            if (next < 0 || (next == '\n' && isLineEmpty)) {
                return next >= 0;
            }
            isLineEmpty = next == '\n' || (isLineEmpty && next == '\r');
            text.append((char) next);
        }
        return false;
    }

    private static ResponseHead parse(StringBuilder text) throws IOException {
        List<String> lines = text.toString().replace('\r', ' ').lines().toList();
        Matcher status = STATUS_LINE.matcher(lines.isEmpty() ? "" : lines.getFirst());
        if (!status.matches()) {
            throw new IOException("malformed HTTP response");
        }
        Headers headers = new Headers();
        for (String line : lines.subList(1, lines.size())) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                headers.add(
                        line.substring(0, colon).strip(),
                        line.substring(colon + 1).strip());
            }
        }
        return new ResponseHead(status.group().strip(), Integer.parseInt(status.group(1)), headers);
    }

    /** Returns the body that follows this head in the stream. The caller limits its size. Closing the body closes the stream. */
    public InputStream body(InputStream in) throws IOException {
        if (status == 204 || status == 304) {
            return new FramedBody(in, false, 0);
        }
        if (has("Transfer-Encoding", "chunked")) {
            return new FramedBody(in, true, 0);
        }
        Optional<String> length = headers.first("Content-Length");
        return length.isPresent() ? new FramedBody(in, false, FramedBody.length(length.get(), 10)) : in;
    }

    /** Returns true if the connection can carry another request after the body has been read to its end. */
    public boolean keepsConnection() {
        return !has("Connection", "close")
                && (has("Transfer-Encoding", "chunked")
                        || headers.first("Content-Length").isPresent());
    }

    private boolean has(String header, String word) {
        return headers.first(header).orElse("").toLowerCase(Locale.ROOT).contains(word);
    }
}
