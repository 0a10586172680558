package io.kvorum.jraft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A TCP proxy on loopback whose connections share a limited bandwidth. */
final class SlowLink implements AutoCloseable {
    final InetSocketAddress address;
    final AtomicLong bytes = new AtomicLong();
    volatile long bytesPerSecond = Long.MAX_VALUE;

    private final ServerSocket listener;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private long freeAtNanos = System.nanoTime();

    SlowLink(InetSocketAddress target) throws IOException {
        listener = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
        address = new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
        Thread.startVirtualThread(() -> {
            while (!listener.isClosed()) {
                accept(target);
            }
        });
    }

    private void accept(InetSocketAddress target) {
        try {
            Socket near = listener.accept();
            Socket far = new Socket();
            sockets.add(near);
            sockets.add(far);
            try {
                far.connect(target);
            } finally {
                Thread.startVirtualThread(() -> pump(near, far));
                Thread.startVirtualThread(() -> pump(far, near));
            }
        } catch (IOException _) {
            // closed, or the target is down
        }
    }

    private void pump(Socket from, Socket to) {
        byte[] buffer = new byte[8192];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
                LockSupport.parkNanos(reserve(read));
                bytes.addAndGet(read);
                to.getOutputStream().write(buffer, 0, read);
            }
        } catch (IOException _) {
            // the connection has ended
        }
    }

    private synchronized long reserve(int count) {
        long now = System.nanoTime();
        freeAtNanos = Math.max(freeAtNanos, now) + count * 1_000_000_000L / bytesPerSecond;
        return freeAtNanos - now;
    }

    void breakConnections() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        breakConnections();
    }
}
