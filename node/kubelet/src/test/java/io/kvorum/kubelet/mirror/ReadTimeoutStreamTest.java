package io.kvorum.kubelet.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uses a server that sends half of a body and then stalls, like a host that lost power. */
@Timeout(60)
class ReadTimeoutStreamTest {
    private static final Duration TIMEOUT = Duration.ofMillis(300);

    @Test
    void readTimesOutWhenTheSenderStalls() throws Exception {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client = HttpClient.newHttpClient()) {
            Thread.ofVirtual().start(() -> answerByHalf(listener));
            URI address = URI.create("http://127.0.0.1:" + listener.getLocalPort() + "/");
            InputStream answer = client.send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofInputStream())
                    .body();

            try (var body = new ReadTimeoutStream(answer, TIMEOUT)) {
                assertThat(body.readNBytes(4)).asString(StandardCharsets.UTF_8).isEqualTo("half");
                assertThatThrownBy(body::readAllBytes).isInstanceOf(IOException.class);
            }
        }
    }

    private static void answerByHalf(ServerSocket listener) {
        try (Socket caller = listener.accept()) {
            caller.getOutputStream()
                    .write("HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\nhalf".getBytes(StandardCharsets.UTF_8));
            caller.getOutputStream().flush();
            caller.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException ended) {
            // The client has disconnected.
        }
    }
}
