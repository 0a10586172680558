package io.kvorum.etcdserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConnectionLimitTest {
    @Test
    void newConnectionsReplaceTheOldestUnauthenticatedOnes(@TempDir Path directory) throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try (var etcd = new EtcdUnderTest.Ours(directory, null)) {
            for (int i = 0; i < 2000; i++) {
                sockets.add(new Socket(
                        InetAddress.getLoopbackAddress(),
                        etcd.server().addresses().getFirst().getPort()));
                sockets.getLast().setSoTimeout(20_000);
            }
            assertThat(sockets.getFirst().getInputStream().read()).isEqualTo(-1);

            sockets.getLast()
                    .getOutputStream()
                    .write("GET /version HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(sockets.getLast().getInputStream().readNBytes(12))
                    .asString()
                    .isEqualTo("HTTP/1.1 200");
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
