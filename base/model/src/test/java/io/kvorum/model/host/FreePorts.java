package io.kvorum.model.host;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Loopback ports that are free for TCP and UDP, for tests that must know a port before it is bound. They are below the ephemeral range, so
 * the kernel assigns them to no other socket. Each JVM reserves blocks of them by binding a block's first port. Thread-safe.
 */
public final class FreePorts {
    private static final int FIRST = 20_000;
    private static final int END = 30_000;
    private static final int BLOCK = 50;
    private static final FreePorts SHARED = new FreePorts();

    private final List<ServerSocket> reservations = new ArrayList<>();
    private int next = FIRST;

    FreePorts() {}

    /** Returns a port that no other call returns, in this JVM or in a concurrent one. */
    public static int port() {
        return SHARED.take();
    }

    public static InetSocketAddress address() {
        return loopback(port());
    }

    synchronized int take() {
        while (next < END) {
            int port = next++;
            if (port % BLOCK == 0) {
                next = reserve(port) ? next : port + BLOCK;
            } else if (isFree(port)) {
                return port;
            }
        }
        throw new AssertionError("no free port between %d and %d".formatted(FIRST, END));
    }

    private boolean reserve(int port) {
        try {
            return reservations.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
        } catch (IOException _) {
            return false;
        }
    }

    static boolean isFree(int port) {
        try (var _ = new DatagramSocket(loopback(port));
                var tcp = new ServerSocket()) {
            // Also rejects a port with closed connections of an earlier test, which some servers cannot bind.
            tcp.setReuseAddress(false);
            tcp.bind(loopback(port));
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
