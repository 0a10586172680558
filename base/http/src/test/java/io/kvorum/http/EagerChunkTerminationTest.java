package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class EagerChunkTerminationTest {
    private static String read(InputStream in, String expected) throws IOException {
        return new String(in.readNBytes(expected.length()), StandardCharsets.US_ASCII);
    }

    private static void skipHead(InputStream in) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            assertThat(next).isNotNegative();
            head.append((char) next);
        }
    }

    @Test
    void eventIsCompleteBeforeTheNextOneIsSent() throws Exception {
        var seen = new Semaphore(0);
        Endpoint events = exchange -> {
            try (OutputStream out = exchange.respond(200)) {
                for (String event : new String[] {"one\n", "two\n"}) {
                    out.write(event.getBytes(StandardCharsets.US_ASCII));
                    out.flush();
                    seen.acquireUninterruptibly();
                }
                out.write("end".getBytes(StandardCharsets.US_ASCII));
            }
        };
        try (var server = new PlainHttpServer(HttpConfig.listeningOn(new InetSocketAddress("127.0.0.1", 0)), events)) {
            server.start();
            try (var socket =
                    new Socket("127.0.0.1", server.addresses().getFirst().getPort())) {
                socket.setSoTimeout(10_000);
                InputStream in = socket.getInputStream();
                for (int request = 0; request < 2; request++) {
                    socket.getOutputStream()
                            .write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                    skipHead(in);
                    for (String chunk : new String[] {"4\r\none\n\r\n", "4\r\ntwo\n\r\n"}) {
                        assertThat(read(in, chunk)).isEqualTo(chunk);
                        seen.release();
                    }
                    String last = "3\r\nend\r\n0\r\n\r\n";
                    assertThat(read(in, last)).isEqualTo(last);
                }
            }
        }
    }
}
