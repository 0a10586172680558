package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DeferredAcceptTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void aClientThatOnlyConnectsSucceedsWithoutBeingAccepted() throws IOException {
        try (var listener = new ServerSocket(0, 10, LOOPBACK)) {
            DeferredAccept.enable(new InetSocketAddress(LOOPBACK, listener.getLocalPort()));
            try (var probe = new Socket(LOOPBACK, listener.getLocalPort())) {
                probe.setSoLinger(true, 0);
            }

            try (var client = new Socket(LOOPBACK, listener.getLocalPort())) {
                client.getOutputStream().write(1);

                try (Socket accepted = listener.accept()) {
                    assertThat(accepted.getPort()).isEqualTo(client.getLocalPort());
                }
            }
        }
    }
}
