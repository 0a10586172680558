package io.kvorum.network;

import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts TCP connections in the background, and binds the address again if a failure closes the socket. Thread-safe. */
public final class ConnectionAcceptor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionAcceptor.class);

    private final SocketAddress address;
    private final Consumer<Socket> handler;
    private final BackgroundTask task;
    /** Guarded by this. */
    private ServerSocket listener;
    /** True from the start of an accept call until it returns a connection. Used only by the task. */
    private boolean isAcceptIncomplete;

    /**
     * @param listener a bound socket, which the acceptor closes
     * @param handler takes over a connection; must not block
     */
    public ConnectionAcceptor(String taskName, ServerSocket listener, Consumer<Socket> handler) {
        this(BackgroundTask.named(taskName), listener, handler);
    }

    /** @param builder has the name of the task, and may select its thread */
    public ConnectionAcceptor(BackgroundTask.Builder builder, ServerSocket listener, Consumer<Socket> handler) {
        this.address = listener.getLocalSocketAddress();
        this.listener = listener;
        this.handler = handler;
        this.task = builder.subject("port " + listener.getLocalPort())
                .continuously()
                .expecting(IOException.class)
                .build(this::accept);
        task.start();
    }

    public static ServerSocket bind(SocketAddress address) throws IOException {
        // Only a channel's accept ends when a platform thread is interrupted.
        ServerSocket socket = ServerSocketChannel.open().socket();
        try {
            socket.setReuseAddress(true);
            socket.bind(address);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private void accept() throws IOException {
        ServerSocket socket = listener();
        if (!isAcceptIncomplete) { // Otherwise only a connection shows that the failure has ended.
            task.progressed();
        }
        isAcceptIncomplete = true;
        Socket connection = task.idle(socket::accept);
        isAcceptIncomplete = false;
        handler.accept(connection);
    }

    private synchronized ServerSocket listener() throws IOException {
        if (listener.isClosed() && !task.isClosed()) {
            listener = bind(address);
            isAcceptIncomplete = false;
        }
        return listener;
    }

    /** Returns after the port is free. */
    @Override
    public void close() {
        task.cancel();
        synchronized (this) {
            try {
                listener.close();
            } catch (IOException e) {
                LOG.atDebug().setCause(e).log("failed to close a listener");
            }
        }
        task.close();
    }
}
