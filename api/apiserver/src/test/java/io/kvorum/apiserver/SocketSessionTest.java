package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.Exchange;
import io.kvorum.http.websocket.Frame;
import io.kvorum.spdy.StreamingServer;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests exec and port-forward over WebSocket against a kubelet that uses SPDY. */
@Timeout(60)
class SocketSessionTest {
    private static final byte END = (byte) 255;

    @TempDir
    static Path directory;

    private static final BlockingQueue<String> asked = new LinkedBlockingQueue<>();

    @AutoClose
    private static RunningServer server;

    @BeforeAll
    static void start() throws Exception {
        server = new RunningServer(directory);
        int kubelet = server.serve("session-node", exchange -> {
            String protocol =
                    exchange.requestHeaders().first("X-Stream-Protocol-Version").orElse("none");
            asked.add(exchange.rawPath() + "?" + exchange.rawQuery() + " " + protocol);
            exchange.responseHeaders().set("Connection", "Upgrade").set("Upgrade", "SPDY/3.1");
            exchange.responseHeaders().set("X-Stream-Protocol-Version", protocol);
            try (Exchange.Duplex duplex = exchange.upgrade()) {
                if (protocol.startsWith("portforward")) {
                    duplex.input().transferTo(duplex.output());
                    duplex.output().close();
                } else {
                    try (var streams = new StreamingServer(3, true)) {
                        streams.speak(duplex.input(), duplex.output());
                    }
                }
            }
        });
        server.makeWeb();
        server.runPod("shell", "session-node", kubelet);
    }

    /** Records the data of each channel, and the close. */
    private static final class Seen implements WebSocket.Listener {
        private final Map<Integer, ByteArrayOutputStream> channels = new ConcurrentHashMap<>();
        private final ByteArrayOutputStream whole = new ByteArrayOutputStream();
        private final CompletableFuture<Integer> end = new CompletableFuture<>();

        @Override
        public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean isLast) {
            byte[] bytes = new byte[data.remaining()];
            data.get(bytes);
            whole.writeBytes(bytes);
            if (isLast) {
                byte[] message = whole.toByteArray();
                whole.reset();
                channels.computeIfAbsent((int) message[0], absent -> new ByteArrayOutputStream())
                        .write(message, 1, message.length - 1);
            }
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int reason, String text) {
            end.complete(reason);
            return null;
        }

        String text(int channel) {
            return channels.get(channel).toString(StandardCharsets.UTF_8);
        }
    }

    private static WebSocket exec(String query, WebSocket.Listener listener) {
        HttpClient client = HttpClient.newBuilder()
                .sslContext(server.tls("system:admin", "system:masters"))
                .build();
        return client.newWebSocketBuilder()
                .subprotocols("v5.channel.k8s.io", "v4.channel.k8s.io")
                .buildAsync(
                        URI.create(
                                "wss://127.0.0.1:" + server.port() + "/api/v1/namespaces/web/pods/shell/exec?" + query),
                        listener)
                .join();
    }

    private static void send(WebSocket socket, int channel, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        socket.sendBinary(
                        ByteBuffer.allocate(bytes.length + 1)
                                .put((byte) channel)
                                .put(bytes)
                                .flip(),
                        true)
                .join();
    }

    @Test
    void commandSeesEndOfInputAndClientGetsExitStatus() throws Exception {
        var seen = new Seen();
        WebSocket socket = exec("command=tr&stdin=true&stdout=true&stderr=true", seen);
        assertThat(socket.getSubprotocol()).isEqualTo("v5.channel.k8s.io");
        send(socket, 0, "all of it");
        socket.sendBinary(ByteBuffer.wrap(new byte[] {END, 0}), true).join();

        assertThat(seen.end.get(30, TimeUnit.SECONDS)).isEqualTo(WebSocket.NORMAL_CLOSURE);
        assertThat(seen.text(1)).isEqualTo("ALL OF IT");
        assertThat(seen.text(2)).isEqualTo("began\n");
        assertThat(seen.text(3)).contains("NonZeroExitCode", "\"3\"");
        assertThat(asked).contains("/exec/web/shell/c?command=tr&input=1&output=1&error=1 v4.channel.k8s.io");
    }

    /** Written by hand, because the JDK's WebSocket client rejects a subprotocol with a slash. */
    @Test
    void portForwardIsTunnelledThroughAWebSocket() throws Exception {
        try (SSLSocket socket = (SSLSocket) server.tls("system:admin", "system:masters")
                .getSocketFactory()
                .createSocket("127.0.0.1", server.port())) {
            socket.setSoTimeout(20_000);
            OutputStream out = socket.getOutputStream();
            String request = String.join(
                    "\r\n",
                    "GET /api/v1/namespaces/web/pods/shell/portforward?ports=80 HTTP/1.1",
                    "Host: x",
                    "Connection: Upgrade",
                    "Upgrade: websocket",
                    "Sec-WebSocket-Version: 13",
                    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                    "Sec-WebSocket-Protocol: SPDY/3.1+portforward.k8s.io",
                    "",
                    "");
            out.write(request.getBytes(StandardCharsets.US_ASCII));
            var in = new DataInputStream(socket.getInputStream());
            assertThat(ApiServerTest.head(in))
                    .startsWith("HTTP/1.1 101")
                    .containsIgnoringCase("Sec-WebSocket-Protocol: SPDY/3.1+portforward.k8s.io");
            byte[] mask = {1, 2, 3, 4};
            out.write(new Frame(Frame.BINARY, true, "bytes".getBytes(StandardCharsets.US_ASCII)).encode(mask));

            assertThat(Frame.read(in).payload()).asString().isEqualTo("bytes");

            out.write(new Frame(Frame.CLOSE, true, new byte[] {3, (byte) 0xe8}).encode(mask));
            assertThat(Frame.read(in).kind()).isEqualTo(Frame.CLOSE);
        }
        assertThat(asked).contains("/portForward/web/shell?port=80 portforward.k8s.io");
    }
}
