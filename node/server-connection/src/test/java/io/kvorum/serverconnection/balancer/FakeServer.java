package io.kvorum.serverconnection.balancer;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A fake server that responds to everything with its name. It can be killed, hung, and restarted on the same port. */
final class FakeServer implements HealthCheck, AutoCloseable {
    private final String name;
    private final int port;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private volatile ServerSocket listener;
    private volatile boolean hung;

    FakeServer(String name) {
        this.name = name;
        this.listener = open(0);
        this.port = listener.getLocalPort();
    }

    private ServerSocket open(int wanted) {
        try {
            ServerSocket socket = new ServerSocket();
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), wanted));
            Thread.ofVirtual().start(() -> accept(socket));
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void accept(ServerSocket socket) {
        while (!socket.isClosed()) {
            try {
                Socket connection = socket.accept();
                connections.add(connection);
                Thread.ofVirtual().start(() -> answer(connection));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void answer(Socket connection) {
        byte[] buffer = new byte[100];
        try (connection) {
            InputStream in = connection.getInputStream();
            while (in.read(buffer) >= 0) {
                if (!hung) {
                    connection.getOutputStream().write((name + "\n").getBytes(StandardCharsets.UTF_8));
                }
            }
        } catch (IOException gone) {
            connections.remove(connection);
        }
    }

    ServerAddress address() {
        return new ServerAddress("127.0.0.1", port);
    }

    String url() {
        return "https://" + address().authority();
    }

    /** Closes the listener and all connections. */
    void die() {
        try {
            listener.close();
            for (Socket connection : connections) {
                connection.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Behaves like a stopped process: the kernel still accepts connections. */
    void hang() {
        hung = true;
    }

    void comeBack() {
        hung = false;
        if (listener.isClosed()) {
            listener = open(port);
        }
    }

    @Override
    public boolean isServing(ServerAddress server) {
        return server.equals(address()) && !hung && !listener.isClosed();
    }

    @Override
    public void close() {
        die();
    }
}
