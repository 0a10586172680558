package io.kvorum.crictl.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.crictl.session.Failure;
import io.kvorum.http.RequestHead;
import io.kvorum.http.ResponseHead;
import io.kvorum.spdy.SpdyConnection;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;

/** Upgrades an HTTP/1.1 connection to the runtime's streaming server to SPDY. */
final class SpdyUpgrade {
    private static final Duration CONNECT = Duration.ofSeconds(10);
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int LONGEST_REASON = 4 << 10;

    private SpdyUpgrade() {}

    /** Connects to a streaming URL from the runtime, and negotiates the protocol. */
    static SpdyConnection open(URI url, String protocol) throws IOException {
        if (!"http".equals(url.getScheme())) {
            throw new Failure("unsupported streaming URL %s from the runtime: only http is supported".formatted(url));
        }
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), (int) CONNECT.toMillis());
            socket.setTcpNoDelay(true);
            InputStream in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
            perform(url, protocol, in, socket.getOutputStream());
            return SpdyConnection.over(in, socket.getOutputStream(), socket);
        } catch (IOException | RuntimeException failure) {
            socket.close();
            throw failure;
        }
    }

    private static void perform(URI url, String protocol, InputStream in, OutputStream out) throws IOException {
        String query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
        new RequestHead("POST", url.getRawPath() + query)
                .header("Host", url.getRawAuthority())
                .header("Connection", "Upgrade")
                .header("Upgrade", "SPDY/3.1")
                .header("Content-Length", "0")
                .header("X-Stream-Protocol-Version", protocol)
                .writeTo(out);
        ResponseHead head = ResponseHead.read(in);
        if (head.status() != 101) {
            byte[] reason = in.readNBytes(Math.min(LONGEST_REASON, in.available()));
            throw new Failure("the streaming server rejected the request: %s %s"
                    .formatted(head.statusLine(), new String(reason, UTF_8).strip())
                    .strip());
        }
    }
}
