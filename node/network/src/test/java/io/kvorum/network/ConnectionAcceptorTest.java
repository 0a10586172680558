package io.kvorum.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class ConnectionAcceptorTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final BlockingQueue<Socket> accepted = new LinkedBlockingQueue<>();

    @Test
    void thePortIsBoundAgainAfterItsSocketWasClosed() throws Exception {
        ServerSocket listener = ConnectionAcceptor.bind(new InetSocketAddress(LOOPBACK, 0));
        try (var _ = new ConnectionAcceptor("test", listener, accepted::add)) {
            listener.close();

            long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
            while (!isAccepted(listener.getLocalPort())) {
                assertThat(System.nanoTime()).as("deadline").isLessThan(end);
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            }
        }
    }

    @Test
    void thePortIsFreeAfterClose() throws Exception {
        ServerSocket listener = ConnectionAcceptor.bind(new InetSocketAddress(LOOPBACK, 0));
        new ConnectionAcceptor("test", listener, accepted::add).close();

        try (ServerSocket next = ConnectionAcceptor.bind(listener.getLocalSocketAddress())) {
            assertThat(next.getLocalPort()).isEqualTo(listener.getLocalPort());
        }
    }

    private boolean isAccepted(int port) throws IOException, InterruptedException {
        try (var _ = new Socket(LOOPBACK, port);
                Socket connection = accepted.poll(1, TimeUnit.SECONDS)) {
            return connection != null;
        } catch (ConnectException notYet) {
            return false;
        }
    }
}
