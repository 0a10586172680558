package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.websocket.Frame;
import io.kvorum.http.websocket.WebSocket;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WebSocketTest {
    @Test
    void aMessageOfAnySizeArrivesInBoundedFragments() throws Exception {
        byte[] message = new byte[(8 << 20) + 1];
        new Random(1).nextBytes(message);
        var received = new CompletableFuture<byte[]>();
        Endpoint endpoint = exchange -> {
            try (WebSocket socket = WebSocket.accept(exchange, null)) {
                var all = new ByteArrayOutputStream();
                for (Frame fragment = socket.receive(); fragment != null; fragment = socket.receive()) {
                    assertThat(fragment.payload().length).isLessThan(Frame.MAX_BYTES);
                    assertThat(fragment.kind()).isEqualTo(all.size() == 0 ? Frame.BINARY : Frame.CONTINUATION);
                    all.write(fragment.payload());
                    if (fragment.isLast()) {
                        received.complete(all.toByteArray());
                    }
                }
            }
        };
        try (var server =
                new PlainHttpServer(HttpConfig.listeningOn(new InetSocketAddress("127.0.0.1", 0)), endpoint)) {
            server.start();
            try (var client =
                    new Socket("127.0.0.1", server.addresses().getFirst().getPort())) {
                client.getOutputStream()
                        .write(
                                "GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: a\r\n\r\n"
                                        .getBytes(StandardCharsets.US_ASCII));
                assertThat(client.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 101");
                client.getOutputStream().write(new Frame(Frame.BINARY, true, message).encode(new byte[] {1, 2, 3, 4}));

                assertThat(received.get(30, TimeUnit.SECONDS)).isEqualTo(message);
            }
        }
    }
}
