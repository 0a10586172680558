package io.kvorum.etcdserver.transport;

import io.kvorum.model.share.ClientKey;
import io.kvorum.model.share.FairShares;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Threads;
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

/** A TCP proxy that starts its backend server when the first client connects. Uses two virtual threads per connection. */
public final class LazyStartProxy implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LazyStartProxy.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final int MAX_CONNECTIONS = 2000;

    private final InetSocketAddress address;
    private final Duration timeout;
    private final Supplier<InetSocketAddress> server;
    private final FairShares shares;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final BackgroundTask task = BackgroundTask.named("etcd-lazy-listener")
            .continuously()
            .backoff(PAUSE, PAUSE)
            .expecting(IOException.class)
            .build(this::accept);
    private volatile ServerSocket listener;
    /** True while an open listener cannot accept, for example for lack of file descriptors. */
    private boolean isAcceptFailing;

    private LazyStartProxy(ServerSocket listener, Duration timeout, Supplier<InetSocketAddress> server) {
        this.listener = listener;
        this.address = (InetSocketAddress) listener.getLocalSocketAddress();
        this.shares = new FairShares("connections on port " + address.getPort(), 0, MAX_CONNECTIONS);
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
            var port = new LazyStartProxy(bind(address), timeout, server);
            port.task.start();
            return port;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on " + address, e);
        }
    }

    public InetSocketAddress address() {
        return address;
    }

    private static ServerSocket bind(InetSocketAddress address) throws IOException {
        var listener = new ServerSocket();
        try {
            listener.setReuseAddress(true);
            listener.bind(address);
            return listener;
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    private void accept() throws IOException {
        if (listener.isClosed()) {
            reopen();
        }
        if (!isAcceptFailing) {
            task.progressed(); // an idle listener must not prolong an earlier failure
        }
        try {
            Socket client = task.idle(listener::accept);
            isAcceptFailing = false;
            Threads.start("lazy-listener-in", () -> connect(client));
        } catch (IOException e) {
            isAcceptFailing = !listener.isClosed();
            throw e;
        }
    }

    /** Binds the address again, because an interrupt closes the socket on which a virtual thread waits. */
    private synchronized void reopen() throws IOException {
        if (!task.isClosed()) {
            listener = bind(address);
        }
    }

    private void connect(Socket client) {
        open.add(client);
        try (client;
                var _ = shares.admit(ClientKey.ofAddress(client.getRemoteSocketAddress()), () -> closeQuietly(client));
                var behind = new Socket()) {
            // a port probe sends nothing and must not start the server
            client.setSoTimeout((int) timeout.toMillis());
            int first = client.getInputStream().read();
            if (first < 0 || task.isClosed()) {
                return;
            }
            client.setSoTimeout(0);
            client.setTcpNoDelay(true);
            behind.setTcpNoDelay(true);
            behind.connect(server.get());
            behind.getOutputStream().write(first);
            Thread back = Threads.start("lazy-listener-out", () -> {
                pass(behind, client);
                closeQuietly(client); // so that the deadlines of the server also end this connection
            });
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
    public synchronized void close() {
        task.cancel();
        try {
            listener.close();
        } catch (IOException e) {
            log.atDebug().setCause(e).log("failed to close a listener");
        }
        open.forEach(LazyStartProxy::closeQuietly);
    }
}
