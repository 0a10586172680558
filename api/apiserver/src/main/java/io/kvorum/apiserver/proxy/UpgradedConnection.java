package io.kvorum.apiserver.proxy;

import io.kvorum.http.Exchange;
import io.kvorum.http.Headers;
import io.kvorum.http.RequestHead;
import io.kvorum.model.task.Threads;
import io.kvorum.spdy.SpdyConnection;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Locale;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** A backend connection for a protocol upgrade: sends one request, then copies bytes in both directions. */
final class UpgradedConnection implements AutoCloseable {
    private static final Duration ANSWER_DEADLINE = Duration.ofSeconds(30);
    /** The time that the client may keep sending after the backend has finished. */
    private static final Duration LAST_WORDS = Duration.ofSeconds(10);

    private static final int BUFFER_BYTES = 32 * 1024;
    private static final int ERROR_BYTES = 64 * 1024;
    private static final int MAX_CHUNK_HEADER_BYTES = 4096;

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
        SSLSocket secure =
                (SSLSocket) client.tls().getSocketFactory().createSocket(plain, backend.host(), backend.port(), true);
        SSLParameters parameters = secure.getSSLParameters();
        if (backend.kind() == Backend.Kind.KUBELET) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        client.askFor(parameters);
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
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
        boolean isChunked = head.headers()
                .first("Transfer-Encoding")
                .filter(value -> value.toLowerCase(Locale.ROOT).contains("chunked"))
                .isPresent();
        if (isChunked) {
            return readChunks();
        }
        int length =
                head.headers().first("Content-Length").map(Integer::parseInt).orElse(ERROR_BYTES);
        return in.readNBytes(Math.min(length, ERROR_BYTES));
    }

    private byte[] readChunks() throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        while (body.size() < ERROR_BYTES) {
            StringBuilder size = new StringBuilder();
            for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
                if (size.length() == MAX_CHUNK_HEADER_BYTES) {
                    throw new IOException("a chunk header is longer than " + MAX_CHUNK_HEADER_BYTES + " bytes");
                }
                size.append((char) next);
            }
            int length = chunkLength(size.toString().strip());
            if (length == 0) {
                break;
            }
            body.write(in.readNBytes(Math.min(length, ERROR_BYTES)));
            in.readNBytes(2);
        }
        return body.toByteArray();
    }

    private static int chunkLength(String line) throws IOException {
        int semicolon = line.indexOf(';');
        String digits = semicolon < 0 ? line : line.substring(0, semicolon);
        try {
            return digits.isEmpty() ? 0 : Math.max(0, Integer.parseInt(digits, 16));
        } catch (NumberFormatException e) {
            throw new IOException("invalid chunk length: " + line, e);
        }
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
