package io.kvorum.apiserver.webhook;

import io.kvorum.apiserver.proxy.ResponseHead;
import io.kvorum.model.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * A persistent connection to a webhook, used by one thread at a time. It does blocking I/O on the caller's thread, because handing a
 * call between threads costs milliseconds on a small, busy host.
 */
final class WebhookConnection implements Closeable {
    /** The address and TLS server name of a connection. */
    record Target(InetSocketAddress address, String serverName) {}

    /** @param isLast whether the webhook closes the connection after this response */
    record Reply(int status, Bytes body, boolean isLast) {}

    /** Thrown when the webhook closed the connection before it received the request. */
    static final class Stale extends IOException {
        Stale(IOException cause) {
            super(cause);
        }
    }

    private final Target target;
    private final Socket plain;
    private final SSLSocket secure;
    private final InputStream in;
    private boolean hasAnswered;

    private WebhookConnection(Target target, Socket plain, SSLSocket secure) throws IOException {
        this.target = target;
        this.plain = plain;
        this.secure = secure;
        this.in = new BufferedInputStream(secure.getInputStream());
    }

    /** @param plain a connected socket; closing it cancels any blocked call */
    static WebhookConnection secure(Target target, Socket plain, SSLSocketFactory tls) throws IOException {
        SSLSocket secure = (SSLSocket)
                tls.createSocket(plain, target.serverName(), target.address().getPort(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return new WebhookConnection(target, plain, secure);
    }

    Target target() {
        return target;
    }

    Socket plain() {
        return plain;
    }

    /**
     * @param request headers and body
     * @param maxBytes maximum response size
     * @throws Stale if the request can be retried on another connection
     */
    Reply send(byte[] request, int maxBytes) throws IOException {
        ResponseHead head;
        try {
            secure.getOutputStream().write(request);
            in.mark(1);
            if (in.read() < 0) {
                throw new EOFException("the connection closed without a response");
            }
            in.reset();
        } catch (IOException e) {
            throw hasAnswered ? new Stale(e) : e;
        }
        head = ResponseHead.read(in);
        hasAnswered = true;
        Optional<String> length = head.headers().first("Content-Length");
        boolean isChunked = has(head, "Transfer-Encoding", "chunked");
        byte[] body = isChunked
                ? chunks(maxBytes)
                : length.isPresent() ? exactly(number(length.get(), 10), maxBytes) : rest(maxBytes);
        return new Reply(
                head.status(), Bytes.wrap(body), has(head, "Connection", "close") || (!isChunked && length.isEmpty()));
    }

    private static boolean has(ResponseHead head, String header, String word) {
        return head.headers()
                .first(header)
                .filter(value -> value.toLowerCase(Locale.ROOT).contains(word))
                .isPresent();
    }

    private static int number(String text, int radix) throws IOException {
        try {
            return Integer.parseUnsignedInt(text.strip(), radix);
        } catch (NumberFormatException e) {
            throw new IOException("invalid length: " + text, e);
        }
    }

    private byte[] exactly(int length, int maxBytes) throws IOException {
        if (length < 0 || length > maxBytes) {
            throw tooLong(maxBytes);
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the response is truncated");
        }
        return bytes;
    }

    private byte[] rest(int maxBytes) throws IOException {
        byte[] bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw tooLong(maxBytes);
        }
        return bytes;
    }

    private byte[] chunks(int maxBytes) throws IOException {
        var body = new ByteArrayOutputStream();
        while (true) {
            int length = number(line().replaceFirst(";.*", ""), 16);
            if (length == 0) {
                while (!line().isEmpty()) {
                    // Trailers are ignored.
                }
                return body.toByteArray();
            }
            body.write(exactly(length, maxBytes - body.size()));
            line();
        }
    }

    private String line() throws IOException {
        var line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0 || line.size() > 8192) {
                throw new EOFException("the response is truncated");
            }
            line.write(next);
        }
        return line.toString(StandardCharsets.ISO_8859_1).strip();
    }

    private static IOException tooLong(int maxBytes) {
        return new IOException("the response is longer than %d bytes".formatted(maxBytes));
    }

    /** Closes immediately, without a graceful shutdown, which could block if the webhook is not reading. */
    @Override
    public void close() {
        try {
            plain.close();
        } catch (IOException alreadyGone) {
            // The connection is being discarded, so the error is harmless.
        }
    }
}
