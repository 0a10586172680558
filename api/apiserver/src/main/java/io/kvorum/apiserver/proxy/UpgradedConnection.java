package io.kvorum.apiserver.proxy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.http.Exchange;
import io.kvorum.http.Headers;
import io.kvorum.http.RequestHead;
import io.kvorum.http.ResponseHead;
import io.kvorum.model.task.Threads;
import io.kvorum.spdy.SpdyConnection;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A backend connection for one request: a protocol upgrade, or any request to a kubelet. Kubelets are not called with HttpClient,
 * which pools connections by address and would reuse one for another Node that reports the same address.
 */
final class UpgradedConnection implements AutoCloseable {
    private static final Duration ANSWER_DEADLINE = Duration.ofSeconds(30);
    /** Longer than the time for which callers wait, such as for the statistics of a busy node. */
    private static final Duration RESPONSE_DEADLINE = Duration.ofMinutes(5);
    /** The time that the client may keep sending after the backend has finished. */
    private static final Duration LAST_WORDS = Duration.ofSeconds(10);

    private static final int BUFFER_BYTES = 32 * 1024;
    private static final int MAX_REQUEST_BYTES = 256 * 1024;
    private static final int ERROR_BYTES = 64 * 1024;

    private final Backend backend;
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    private UpgradedConnection(Backend backend, Socket socket) throws IOException {
        this.backend = backend;
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
        this.out = socket.getOutputStream();
    }

    static UpgradedConnection open(Backend backend, BackendClient client) throws IOException {
        Socket plain = new Socket();
        try {
            plain.connect(new InetSocketAddress(backend.host(), backend.port()), (int)
                    client.connectDeadline().toMillis());
            plain.setTcpNoDelay(true);
            plain.setSoTimeout((int) ANSWER_DEADLINE.toMillis());
            return new UpgradedConnection(
                    backend, backend.kind() == Backend.Kind.POD_HTTP ? plain : secure(plain, backend, client));
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }

    private static SSLSocket secure(Socket plain, Backend backend, BackendClient client) throws IOException {
        boolean isKubelet = backend.kind() == Backend.Kind.KUBELET;
        String peer = isKubelet ? backend.node() : backend.host();
        SSLSocket secure = (SSLSocket) client.tls().getSocketFactory().createSocket(plain, peer, backend.port(), true);
        SSLParameters parameters = secure.getSSLParameters();
        client.askFor(parameters);
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        if (isKubelet) {
            try { // A resumed session does not call the trust manager.
                KubeletCertificate.requireNode(
                        (X509Certificate) secure.getSession().getPeerCertificates()[0], peer);
            } catch (CertificateException e) {
                throw new SSLException(e.getMessage(), e);
            }
        }
        return secure;
    }

    /** Returns the certificate of a backend that uses TLS. */
    X509Certificate peerCertificate() throws IOException {
        return (X509Certificate) ((SSLSocket) socket).getSession().getPeerCertificates()[0];
    }

    /** Sends a request without an upgrade. Closing the response's body closes this connection. */
    BackendResponse send(String method, Headers headers, InputStream body) throws IOException {
        RequestHead request = new RequestHead(method, backend.pathAndQuery())
                .header("Host", backend.authority())
                .header("Connection", "close");
        headers.forEach(request::header);
        byte[] content = body.readNBytes(MAX_REQUEST_BYTES + 1);
        if (content.length > MAX_REQUEST_BYTES) {
            throw ApiException.badRequest(
                    "the body of a request to a kubelet is limited to " + MAX_REQUEST_BYTES + " bytes");
        }
        request.header("Content-Length", Integer.toString(content.length)).writeTo(out);
        out.write(content);
        out.flush();
        socket.setSoTimeout((int) RESPONSE_DEADLINE.toMillis());
        ResponseHead head = ResponseHead.read(in);
        if (head.status() < 200 || head.status() > 599) {
            throw new IOException("unexpected HTTP status " + head.status());
        }
        socket.setSoTimeout(0); // a followed log may be idle for as long as its client waits
        if (method.equals("HEAD") || head.status() == 204 || head.status() == 304) {
            close();
            return new BackendResponse(head.status(), head.headers(), InputStream.nullInputStream());
        }
        return new BackendResponse(head.status(), head.headers(), head.body(in));
    }

    /** @param headers the headers to forward, without those of the upgrade */
    void request(Exchange exchange, Headers headers) throws IOException {
        RequestHead head = upgradeRequest(exchange.method());
        exchange.requestHeaders().all("Upgrade").forEach(value -> head.header("Upgrade", value));
        headers.forEach(head::header);
        if (!exchange.method().equals("GET")) {
            head.header("Content-Length", "0");
        }
        head.writeTo(out);
    }

    /** Requests an upgrade to SPDY with this stream protocol. */
    void requestStreams(String protocol) throws IOException {
        upgradeRequest("POST")
                .header("Upgrade", "SPDY/3.1")
                .header("X-Stream-Protocol-Version", protocol)
                .header("Content-Length", "0")
                .writeTo(out);
    }

    private RequestHead upgradeRequest(String method) {
        return new RequestHead(method, backend.pathAndQuery())
                .header("Host", backend.authority())
                .header("Connection", "Upgrade");
    }

    /** Returns the SPDY connection. Call this method after the backend has accepted the upgrade to SPDY. */
    SpdyConnection speakSpdy() {
        return SpdyConnection.over(in, out, this::close);
    }

    ResponseHead readHead() throws IOException {
        ResponseHead head = ResponseHead.read(in);
        if (head.status() == 101) {
            socket.setSoTimeout(0);
        }
        return head;
    }

    /** Reads the body of an error response. */
    byte[] readBody(ResponseHead head) throws IOException {
        return head.body(in).readNBytes(ERROR_BYTES);
    }

    /** Copies bytes in both directions until both end. A half-close is forwarded. */
    void join(Exchange.Duplex caller) throws IOException {
        Thread fromCaller = Threads.start("proxy-upstream", () -> pumpUpstream(caller));
        try {
            pump(in, caller.output());
            caller.output().close();
            fromCaller.join(LAST_WORDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            caller.close();
            close();
        }
    }

    private void pumpUpstream(Exchange.Duplex caller) {
        try {
            pump(caller.input(), out);
            socket.shutdownOutput();
        } catch (IOException gone) {
            // The client disconnected abruptly: close the backend connection immediately.
            close();
        }
    }

    private static void pump(InputStream from, OutputStream to) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
            to.write(buffer, 0, count);
            to.flush();
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException alreadyGone) {
            // The connection is being discarded, so the error is harmless.
        }
    }
}
