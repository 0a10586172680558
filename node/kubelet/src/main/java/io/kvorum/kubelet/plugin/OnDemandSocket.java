package io.kvorum.kubelet.plugin;

import io.kvorum.model.task.Backoff;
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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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
    private static final Backoff RETRY = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));

    /** Accepts the next connection. */
    @FunctionalInterface
    interface Acceptance {
        SocketChannel next(ServerSocketChannel listener) throws IOException;
    }

    private final ServerSocketChannel listener;
    private final Acceptance acceptance;
    private final Supplier<Path> server;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Set<SocketChannel> open = ConcurrentHashMap.newKeySet();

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
        try {
            Files.createDirectories(socket.getParent());
            Files.deleteIfExists(socket);
            listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            listener.bind(UnixDomainSocketAddress.of(socket));
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to listen on " + socket, failure);
        }
        Thread.ofVirtual().name("plugin-listener").start(this::accept);
    }

    /** Continues after a failed accept, for example when the process is out of file descriptors. */
    private void accept() {
        int failures = 0;
        while (listener.isOpen()) {
            try {
                SocketChannel client = acceptance.next(listener);
                failures = 0;
                Thread.ofVirtual().name("plugin-client").start(() -> connect(client));
            } catch (IOException failure) {
                failures++;
                if (!listener.isOpen() || isClosedWithin(RETRY.after(failures), failure)) {
                    return;
                }
            }
        }
    }

    private boolean isClosedWithin(Duration wait, IOException failure) {
        LOG.atWarn()
                .addKeyValue("why", failure.toString())
                .addKeyValue("retryInMillis", wait.toMillis())
                .log("failed to accept a plugin connection, retrying");
        try {
            return closing.await(wait.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void connect(SocketChannel client) {
        open.add(client);
        try (client;
                SocketChannel behind = SocketChannel.open(UnixDomainSocketAddress.of(server.get()))) {
            Thread back = Thread.ofVirtual().name("plugin-client-back").start(() -> pass(behind, client));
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
        closing.countDown();
        closeQuietly(listener);
        open.forEach(OnDemandSocket::closeQuietly);
    }
}
