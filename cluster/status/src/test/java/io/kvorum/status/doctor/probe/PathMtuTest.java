package io.kvorum.status.doctor.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PathMtuTest {
    @Test
    void findsTheExactPathMtu() {
        for (int limit : List.of(68, 576, 1400, 1499, 1500)) {
            assertThat(PathMtu.largest(1500, bytes -> bytes <= limit)).isEqualTo(limit);
        }
    }

    @Test
    void lossOfTheFirstPacketsIsNotMistakenForAnMtuLimit() {
        Set<Integer> tried = new HashSet<>();
        assertThat(PathMtu.largest(1500, bytes -> bytes < 1500 || !tried.add(bytes)))
                .isEqualTo(1500);
    }

    @Test
    void aSocketIgnoresTheRepliesToAnother() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "an ICMP socket needs root");
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        try (EchoSocket sender = EchoSocket.connect(loopback);
                EchoSocket other = EchoSocket.connect(loopback)) {
            assertThat(sender.isAnswered(68, Duration.ofSeconds(30))).isTrue();
            assertThat(other.awaitReply(68, Duration.ofMillis(200))).isFalse();
        }
    }
}
