package io.kvorum.network.probe;

import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;

/** Responds to the probes of this node and others with a datagram of the same size. Thread-safe. */
final class EchoServer implements AutoCloseable {
    static final int PORT = 7;
    /** The first byte of a request. A response has another, so that two servers cannot be made to echo each other. */
    static final byte REQUEST = 'Q';

    private static final byte RESPONSE = 'R';
    private static final int MAX_BYTES = 1 << 16;
    /** Limits the CPU time that a pod can cause by sending requests. */
    private static final Duration PAUSE = Duration.ofMillis(2);

    private final DatagramChannel channel;
    /** An interrupt would close a channel that blocks by itself. */
    private final Selector selector;

    private final ByteBuffer datagram = ByteBuffer.allocate(MAX_BYTES);
    private final BackgroundTask task = BackgroundTask.named("network-probe-echo")
            .every(PAUSE)
            .expecting(IOException.class)
            .uninterruptible()
            .build(this::respond);

    /** Closes the channel if it cannot be bound. */
    EchoServer(DatagramChannel channel, InetSocketAddress address) throws IOException {
        this.channel = channel;
        try {
            channel.bind(address).configureBlocking(false);
            this.selector = Selector.open();
            channel.register(selector, SelectionKey.OP_READ);
        } catch (IOException failure) {
            channel.close();
            throw failure;
        }
        task.start();
    }

    private void respond() throws IOException {
        task.progressed();
        var _ = task.idle(() -> selector.select(_ -> {}));
        SocketAddress client = channel.receive(datagram.clear());
        if (client != null && datagram.flip().hasRemaining() && datagram.get(0) == REQUEST) {
            channel.send(datagram.put(0, RESPONSE), client);
        }
    }

    @Override
    public void close() {
        task.cancel();
        try (channel) {
            selector.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
