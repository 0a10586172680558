package io.kvorum.apiserver.webhook;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Enforces a call's deadline by closing its socket. Used by the calling thread. */
final class Deadline implements AutoCloseable {
    private final Future<?> alarm;
    private @Nullable Socket socket;
    private boolean isOver;

    /** @param nanoTime the deadline */
    Deadline(ScheduledExecutorService alarms, long nanoTime) {
        this.alarm = alarms.schedule(this::end, nanoTime - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private synchronized void end() {
        isOver = true;
        if (socket != null) {
            close(socket);
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException alreadyGone) {
            // The socket is being discarded, so the error is harmless.
        }
    }

    /** Sets the socket to close when the deadline expires. */
    synchronized void watch(Socket next) throws SocketException {
        socket = next;
        if (isOver) {
            close(next);
            throw new SocketException("deadline exceeded");
        }
    }

    /** @return false when the socket has been closed */
    synchronized boolean release() {
        socket = null;
        return !isOver;
    }

    synchronized boolean isOver() {
        return isOver;
    }

    @Override
    public void close() {
        alarm.cancel(false);
    }
}
