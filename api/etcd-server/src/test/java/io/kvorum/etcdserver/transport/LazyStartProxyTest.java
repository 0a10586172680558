package io.kvorum.etcdserver.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LazyStartProxyTest {
    private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final int LONG_MILLIS = 60_000;

    private static Socket client(LazyStartProxy port) throws IOException {
        var client = new Socket();
        client.connect(port.address(), LONG_MILLIS);
        client.setSoTimeout(LONG_MILLIS);
        return client;
    }

    @Test
    void silentClientIsDisconnectedAndStartsNoServer() throws IOException {
        try (var port = LazyStartProxy.open(ANY, SHORT, () -> {
                    throw new IllegalStateException("nobody has asked for it");
                });
                Socket client = client(port)) {
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void clientCanStayIdleAfterSendingData() throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var port = LazyStartProxy.open(ANY, SHORT, () -> (InetSocketAddress) server.getLocalSocketAddress());
                Socket client = client(port)) {
            client.getOutputStream().write('a');
            server.setSoTimeout(LONG_MILLIS);
            try (Socket served = server.accept()) {
                assertThat(served.getInputStream().read()).isEqualTo('a');
                client.setSoTimeout(2 * (int) SHORT.toMillis());
                assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);

                client.getOutputStream().write('b');
                assertThat(served.getInputStream().read()).isEqualTo('b');
            }
        }
    }
}
