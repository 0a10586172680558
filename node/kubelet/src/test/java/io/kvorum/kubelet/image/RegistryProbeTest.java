package io.kvorum.kubelet.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RegistryProbeTest {
    @AutoClose
    private final ServerSocket registry = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());

    private final ServerSocket stopped = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());

    RegistryProbeTest() throws IOException {
        stopped.close();
    }

    private static boolean isAway(ServerSocket... endpoints) throws InterruptedException {
        List<URI> urls = List.of(endpoints).stream()
                .map(each -> URI.create("http://127.0.0.1:" + each.getLocalPort()))
                .toList();
        return new RegistryProbe(_ -> urls).isAway("shop.example/till", true);
    }

    @Test
    void aRegistryIsAwayIfNoEndpointResponds() throws Exception {
        assertThat(isAway(stopped, stopped)).isTrue();
    }

    @Test
    void oneEndpointThatRespondsIsEnough() throws Exception {
        Thread.startVirtualThread(() -> {
            try (var client = registry.accept()) {
                client.getOutputStream().write('H');
            } catch (IOException _) {
                // The assertion fails.
            }
        });

        assertThat(isAway(stopped, registry)).isFalse();
    }

    @Test
    void unknownEndpointsAreLeftToTheRuntime() throws Exception {
        assertThat(isAway()).isFalse();
    }
}
