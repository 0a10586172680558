package io.kvorum.model.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    @Test
    void concurrentUsersNeverGetTheSamePort() {
        var one = new FreePorts();
        var other = new FreePorts();

        assertThat(IntStream.range(0, 120).map(i -> (i % 2 == 0 ? one : other).take()))
                .doesNotHaveDuplicates();
    }

    @Test
    void portsThatAreTakenForTcpOrUdpAreNotFree() throws IOException {
        int tcp = FreePorts.port();
        int udp = FreePorts.port();

        try (var _ = new ServerSocket(tcp, 1, InetAddress.getLoopbackAddress());
                var _ = new DatagramSocket(udp, InetAddress.getLoopbackAddress())) {
            assertThat(IntStream.of(tcp, udp)).noneMatch(FreePorts::isFree);
        }
    }
}
