package io.kvorum.etcdserver.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A TCP proxy that starts its backend server when the first client connects. Uses one virtual thread to accept, and two per connection. */
public final class LazyStartProxy implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LazyStartProxy.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ServerSocket listener;
    private final Duration timeout;
    private final Supplier<InetSocketAddress> server;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    private LazyStartProxy(ServerSocket listener, Duration timeout, Supplier<InetSocketAddress> server) {
        this.listener = listener;
        this.timeout = timeout;
        this.server = server;
    }

    /**
     * Starts listening.
     *
     * @param timeout timeout for a client's first byte; without it, a dead client would stay connected forever
     * @param server starts the server if necessary, and returns its address
     */
    public static LazyStartProxy open(InetSocketAddress address, Duration timeout, Supplier<InetSocketAddress> server) {
        try {
            var listener = new ServerSocket();
            try {
                listener.setReuseAddress(true);
                listener.bind(address);
            } catch (IOException e) {
                listener.close();
                throw e;
            }
            var port = new LazyStartProxy(listener, timeout, server);
            Thread.ofVirtual().name("lazy-listener").start(port::accept);
            return port;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on " + address, e);
        }
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listener.getLocalSocketAddress();
    }

    private void accept() {
        try {
            while (!listener.isClosed()) {
                try {
                    Socket client = listener.accept();
                    Thread.ofVirtual().name("lazy-listener-in").start(() -> connect(client));
                } catch (IOException e) {
                    if (!listener.isClosed()) {
                        log.atWarn().setCause(e).log("failed to accept a connection");
                        Thread.sleep(PAUSE); // for example out of file descriptors, which may be temporary
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void connect(Socket client) {
        open.add(client);
        try (client;
                var behind = new Socket()) {
            // a port probe sends nothing and must not start the server
            client.setSoTimeout((int) timeout.toMillis());
            int first = client.getInputStream().read();
            if (first < 0 || listener.isClosed()) {
                return;
            }
            client.setSoTimeout(0);
            client.setTcpNoDelay(true);
            behind.setTcpNoDelay(true);
            behind.connect(server.get());
            behind.getOutputStream().write(first);
            Thread back = Thread.ofVirtual().name("lazy-listener-out").start(() -> pass(behind, client));
            pass(client, behind);
            back.join();
        } catch (IOException | RuntimeException e) {
            log.atDebug().setCause(e).log("failed to forward a connection");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            open.remove(client);
        }
    }

    /** Copies until end of stream, then forwards the half-close. */
    private static void pass(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
            to.shutdownOutput();
        } catch (IOException e) {
            closeQuietly(from);
            closeQuietly(to);
        }
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            log.atTrace().setCause(e).log("failed to close a connection");
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            log.atDebug().setCause(e).log("failed to close a listener");
        }
        open.forEach(LazyStartProxy::closeQuietly);
    }
}
