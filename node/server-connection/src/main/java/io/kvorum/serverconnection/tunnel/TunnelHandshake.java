package io.kvorum.serverconnection.tunnel;

import io.kvorum.http.RequestHead;
import io.kvorum.http.ResponseHead;
import io.kvorum.http.websocket.WebSocketKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Base64;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLContext;

/** The WebSocket handshake with a server's {@code /v1-k3s/connect}. Thread-safe. */
final class TunnelHandshake {
    private static final int KEY_BYTES = 16;

    private TunnelHandshake() {}

    /** @return a connection positioned at the first WebSocket frame */
    static Socket open(
            SSLContext tls, InetSocketAddress server, String authority, Duration timeout, RandomGenerator random)
            throws IOException {
        var plain = new Socket();
        try {
            plain.connect(server, (int) timeout.toMillis());
            plain.setTcpNoDelay(true);
            plain.setSoTimeout((int) timeout.toMillis());
            Socket wire = tls.getSocketFactory().createSocket(plain, server.getHostString(), server.getPort(), true);
            byte[] bytes = new byte[KEY_BYTES];
            random.nextBytes(bytes);
            String key = Base64.getEncoder().encodeToString(bytes);
            request(authority, key).writeTo(wire.getOutputStream());
            ResponseHead head = ResponseHead.read(wire.getInputStream());
            if (head.status() != 101
                    || !head.headers().all("Sec-WebSocket-Accept").contains(WebSocketKey.accept(key))) {
                throw new IOException("unexpected response: " + head.statusLine());
            }
            wire.setSoTimeout(0);
            return wire;
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }

    private static RequestHead request(String authority, String key) {
        return new RequestHead("GET", "/v1-k3s/connect")
                .header("Host", authority)
                .header("Connection", "Upgrade")
                .header("Upgrade", "websocket")
                .header("Sec-WebSocket-Version", "13")
                .header("Sec-WebSocket-Key", key);
    }
}
