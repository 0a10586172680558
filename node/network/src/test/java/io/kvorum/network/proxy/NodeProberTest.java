package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Simulates a powered-off host with a socket whose accept backlog is full, so that the kernel drops its packets. */
class NodeProberTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Duration SOON = Duration.ofSeconds(20);

    private final Semaphore changes = new Semaphore(0);
    private final List<SocketChannel> callers = new ArrayList<>();
    private ServerSocket node;
    private NodeProber checks;

    @BeforeEach
    void start() throws IOException {
        node = new ServerSocket(0, 1, LOOPBACK);
        checks = new NodeProber(changes::release);
    }

    @AfterEach
    void stop() throws IOException {
        checks.close();
        node.close();
        for (SocketChannel caller : callers) {
            caller.close();
        }
    }

    private static SortedMap<String, InetSocketAddress> one(String name, int port) {
        return new TreeMap<>(Collections.singletonMap(name, new InetSocketAddress(LOOPBACK, port)));
    }

    private void awaitChange() throws InterruptedException {
        assertThat(changes.tryAcquire(SOON.toMillis(), TimeUnit.MILLISECONDS))
                .as("a change")
                .isTrue();
    }

    /** Overflows the accept backlog. */
    private void crowd() throws IOException {
        for (int i = 0; i < 4; i++) {
            SocketChannel caller = SocketChannel.open();
            callers.add(caller);
            caller.configureBlocking(false);
            caller.connect(node.getLocalSocketAddress());
        }
    }

    @Test
    void nodeThatStopsRespondingIsMarkedUnreachable() throws Exception {
        checks.ask(one("till", node.getLocalPort()));
        node.accept().close();
        crowd();

        awaitChange();

        assertThat(checks.silent()).containsExactly("till");
    }

    @Test
    void nodeThatIsNoLongerProbedIsNotMarkedUnreachable() throws Exception {
        checks.ask(one("till", node.getLocalPort()));
        node.accept().close();
        crowd();
        awaitChange();

        checks.ask(Collections.emptySortedMap());

        awaitChange();
        assertThat(checks.silent()).isEmpty();
        assertThat(checks.nodes()).isEmpty();
    }
}
