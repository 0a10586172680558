package io.kvorum.apiserver.webhook;

import io.kvorum.http.ResponseHead;
import io.kvorum.model.Bytes;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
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
        ResponseHead head = ResponseHead.read(in);
        hasAnswered = true;
        byte[] body = head.body(in).readNBytes(maxBytes + 1);
        if (body.length > maxBytes) {
            throw new IOException("the response is longer than %d bytes".formatted(maxBytes));
        }
        return new Reply(head.status(), Bytes.wrap(body), !head.keepsConnection());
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
