package io.kvorum.kubelet.plugin;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on a Unix socket, starts a server for the first client, and proxies connections to it. Most nodes have no plugin and never
 * need the server. Its virtual threads run until {@link #close}.
 */
public final class OnDemandSocket implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OnDemandSocket.class);
    private static final int BUFFER_BYTES = 8192;
    private static final Duration RETRY = Duration.ofMillis(500);

    /** Accepts the next connection. */
    @FunctionalInterface
    interface Acceptance {
        SocketChannel next(ServerSocketChannel listener) throws IOException;
    }

    private final Path socket;
    private final Acceptance acceptance;
    private final Supplier<Path> server;
    private final BackgroundTask task = BackgroundTask.named("plugin-listener")
            .continuously()
            .expecting(IOException.class)
            .backoff(RETRY, RETRY)
            .build(this::accept);
    private final Set<SocketChannel> open = ConcurrentHashMap.newKeySet();
    private volatile ServerSocketChannel listener;

    /**
     * @param socket recreated if it exists
     * @param server starts the server if necessary and returns its socket; must be thread-safe
     */
    public OnDemandSocket(Path socket, Supplier<Path> server) {
        this(socket, server, ServerSocketChannel::accept);
    }

    OnDemandSocket(Path socket, Supplier<Path> server, Acceptance acceptance) {
        this.acceptance = acceptance;
        this.server = server;
        this.socket = socket;
        try {
            listener = listen(socket);
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to listen on " + socket, failure);
        }
        task.start();
    }

    /** Accepts one connection. */
    private void accept() throws IOException {
        if (!listener.isOpen()) { // An interrupt closes the channel.
            listener = listen(socket);
        }
        task.progressed();
        SocketChannel client = task.idle(() -> acceptance.next(listener));
        Threads.start("plugin-client", () -> connect(client));
    }

    private static ServerSocketChannel listen(Path socket) throws IOException {
        Files.createDirectories(socket.getParent());
        Files.deleteIfExists(socket);
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            return channel.bind(UnixDomainSocketAddress.of(socket));
        } catch (IOException failure) {
            closeQuietly(channel);
            throw failure;
        }
    }

    private void connect(SocketChannel client) {
        open.add(client);
        try (client;
                SocketChannel behind = SocketChannel.open(UnixDomainSocketAddress.of(server.get()))) {
            Thread back = Threads.start("plugin-client-back", () -> pass(behind, client));
            pass(client, behind);
            back.join();
        } catch (IOException | RuntimeException failure) {
            LOG.atWarn().setCause(failure).log("failed to forward a plugin connection");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            open.remove(client);
        }
    }

    /** Copies until end of stream, and then shuts down the other side's output. */
    private static void pass(SocketChannel from, SocketChannel to) {
        try {
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            while (from.read(buffer) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    to.write(buffer);
                }
                buffer.clear();
            }
            to.shutdownOutput();
        } catch (IOException broken) {
            closeQuietly(from);
            closeQuietly(to);
        }
    }

    private static void closeQuietly(AutoCloseable channel) {
        try {
            channel.close();
        } catch (Exception failure) {
            LOG.atTrace().setCause(failure).log("failed to close a plugin connection");
        }
    }

    @Override
    public void close() {
        task.close();
        closeQuietly(listener);
        open.forEach(OnDemandSocket::closeQuietly);
    }
}
