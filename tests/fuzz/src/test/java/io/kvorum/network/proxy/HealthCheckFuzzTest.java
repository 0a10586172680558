package io.kvorum.network.proxy;

import io.kvorum.fuzz.Fuzzer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class HealthCheckFuzzTest {
    @Test
    void portRespondsOrClosesForAnyInput() throws Exception {
        var listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        try (var _ = new HealthCheckListener(listener, () -> new HealthCheck("shop", "web", 1))) {
            new Fuzzer(Fuzzer.texts("GET /healthz HTTP/1.1\r\nHost: node\r\n\r\n"), "\r", "\n", "\r\n", "x")
                    .run(500, input -> {
                        try (var socket = new Socket(listener.getInetAddress(), listener.getLocalPort())) {
                            socket.setSoTimeout(10_000);
                            socket.getOutputStream().write(input);
                            socket.shutdownOutput();
                            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                                    .startsWith("HTTP/1.1 200");
                        } catch (SocketException reset) {
                            return false;
                        }
                    });
        }
    }
}
