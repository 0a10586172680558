package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class JettyListenerTest {
    @RepeatedTest(30)
    void thePortIsFreeWhenNewConnectionsAreRejected() throws Exception {
        var config = new HttpConfig(
                List.of(new InetSocketAddress("127.0.0.1", 0)), 0, 8192, Duration.ofSeconds(90), 256, 256);
        var listener = new JettyListener(
                config, null, exchange -> exchange.respond(200).close());
        listener.start();
        InetSocketAddress address = listener.addresses().getFirst();
        try (var client = new Socket(address.getAddress(), address.getPort());
                var next = new ServerSocket()) {
            // After a response, the acceptor is waiting for the next connection.
            client.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            var _ = client.getInputStream().read();

            listener.rejectNew();

            assertThatCode(() -> next.bind(address)).doesNotThrowAnyException();
        } finally {
            var _ = listener.stop(Duration.ZERO);
        }
    }
}
