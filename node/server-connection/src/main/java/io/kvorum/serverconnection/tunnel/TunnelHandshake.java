package io.kvorum.serverconnection.tunnel;

import io.kvorum.http.RequestHead;
import io.kvorum.http.websocket.WebSocketKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLContext;

/** The WebSocket handshake with a server's {@code /v1-k3s/connect}. Thread-safe. */
final class TunnelHandshake {
    private static final int KEY_BYTES = 16;
    private static final int MAX_HEAD_BYTES = 16 * 1024;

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
            requireAcceptance(head(wire.getInputStream()), key);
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

    /** Reads no byte past the head, because WebSocket frames follow. */
    private static String head(InputStream in) throws IOException {
        var head = new StringBuilder();
        while (head.length() < MAX_HEAD_BYTES) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the connection closed before a response");
            }
            head.append((char) next);
            if (next == '\n' && head.indexOf("\r\n\r\n", head.length() - 4) >= 0) {
                return head.toString();
            }
        }
        throw new IOException("the response head is longer than %d bytes".formatted(MAX_HEAD_BYTES));
    }

    private static void requireAcceptance(String head, String key) throws IOException {
        boolean isAccepted = head.startsWith("HTTP/1.1 101 ")
                && head.lines()
                        .filter(line -> line.toLowerCase(Locale.ROOT).startsWith("sec-websocket-accept:"))
                        .anyMatch(line ->
                                line.substring(line.indexOf(':') + 1).strip().equals(WebSocketKey.accept(key)));
        if (!isAccepted) {
            throw new IOException(
                    "unexpected response: " + head.lines().findFirst().orElse("empty"));
        }
    }
}
