package io.kvorum.kubelet.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ListeningPortsTest {
    private static final String HEAD = "  sl  local_address rem_address   st tx_queue rx_queue\n";

    private static final List<String> NODE = List.of("10.0.2.11", "fd00::11");

    @TempDir
    private Path proc;

    @Test
    void externalListenersAreListedAndLoopbackListenersAreNot() throws IOException {
        Files.writeString(
                proc.resolve("tcp"),
                HEAD
                        + "   0: 00000000:0050 00000000:0000 0A 00000000:00000000 00:00000000\n"
                        + "   1: 0100007F:0CEA 00000000:0000 0A 00000000:00000000 00:00000000\n"
                        + "   2: 0B02000A:01BB 0C02000A:C001 01 00000000:00000000 00:00000000\n"
                        + "   3: 00000000:7530 00000000:0000 0A 00000000:00000000 00:00000000\n");
        Files.writeString(
                proc.resolve("tcp6"),
                HEAD
                        + "   0: 00000000000000000000000000000000:0016 00000000000000000000000000000000:0000 0A 0:0\n"
                        + "   1: 00000000000000000000000001000000:0277 00000000000000000000000000000000:0000 0A 0:0\n");
        Files.writeString(proc.resolve("udp"), HEAD + "  12: 00000000:007B 00000000:0000 07 00000000:00000000 00:0\n");

        assertThat(new ListeningPorts(proc).text(NODE)).isEqualTo("TCP/22,TCP/80,UDP/123");
    }

    @Test
    void aListenerOnOneAddressIsListedIfItIsTheNodeAddress() throws IOException {
        String mapped = "   0: 0000000000000000FFFF0000%s:%s 00000000000000000000000000000000:0000 %s 0:0\n";
        String clusterDns = "0A14FEA9";
        String bridge = "017AA8C0";
        String node = "0B02000A";
        Files.writeString(proc.resolve("udp6"), HEAD + mapped.formatted(clusterDns, "0035", "07"));
        Files.writeString(proc.resolve("udp"), HEAD + "   1: " + bridge + ":0035 00000000:0000 07 0:0\n");
        Files.writeString(proc.resolve("tcp"), HEAD + "   1: " + node + ":0050 00000000:0000 0A 0:0\n");
        Files.writeString(proc.resolve("tcp6"), HEAD + mapped.formatted(node, "01BB", "0A"));

        assertThat(new ListeningPorts(proc).text(NODE)).isEqualTo("TCP/80,TCP/443");
        assertThat(new ListeningPorts(proc).onOtherAddresses(NODE))
                .isEqualTo("UDP/169.254.20.10:53,UDP/192.168.122.1:53");
    }
}
