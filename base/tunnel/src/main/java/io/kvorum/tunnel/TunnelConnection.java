package io.kvorum.tunnel;

import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One connection in a tunnel, whose local end is a socket. Two threads copy its data. The tunnel's reader thread delivers the peer's
 * data without blocking: a peer that sends too fast receives a pause message, and the connection is closed if the peer ignores that
 * message.
 */
final class TunnelConnection {
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int MANY_BYTES = 256 * 1024;
    private static final int FEW_BYTES = 64 * 1024;
    /** The most that two socket buffers and a queue can hold by the time the peer receives a pause message. */
    private static final int TOO_MANY_BYTES = 64 * MANY_BYTES;

    private static final Duration LOOK = Duration.ofSeconds(1);
    /** Marks the end of the data in the receive queue. */
    private static final byte[] NOTHING_MORE = new byte[0];

    /** Opens the local socket; may block. */
    interface Opening {
        Socket open() throws IOException;
    }

    private final Tunnel tunnel;
    private final long id;
    private final Opening opening;
    private final long begun = System.nanoTime();
    /** The data received from the peer. {@link #take} limits the size of this queue. */
    private final LinkedBlockingQueue<byte[]> received = new LinkedBlockingQueue<>();

    private final AtomicInteger receivedBytes = new AtomicInteger();
    private final AtomicBoolean askedToPause = new AtomicBoolean();
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition resumed = lock.newCondition();
    private boolean isPaused;
    private volatile @Nullable Socket socket;

    TunnelConnection(Tunnel tunnel, long id, Opening opening) {
        this.tunnel = tunnel;
        this.id = id;
        this.opening = opening;
    }

    void start() {
        Threads.start("tunnel-in", this::deliver);
    }

    private void deliver() {
        try {
            Socket end = opening.open();
            socket = end;
            if (isOver.get()) {
                end.close();
                return;
            }
            Threads.start("tunnel-out", () -> send(end));
            OutputStream out = end.getOutputStream();
            for (byte[] next = received.take(); next.length > 0; next = received.take()) {
                out.write(next);
                if (receivedBytes.addAndGet(-next.length) < FEW_BYTES && askedToPause.compareAndSet(true, false)) {
                    tunnel.sendAside(new Message(Message.RESUME, id, NOTHING_MORE));
                }
            }
            close();
        } catch (IOException e) {
            end(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            end(Message.END);
        }
    }

    private void send(Socket end) {
        try {
            InputStream in = end.getInputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                awaitResumption();
                tunnel.send(new Message(Message.DATA, id, Arrays.copyOf(buffer, count)));
            }
            end(Message.END);
        } catch (IOException e) {
            end(isOver.get() ? Message.END : String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            end(Message.END);
        }
    }

    private void awaitResumption() throws InterruptedException {
        lock.lock();
        try {
            while (isPaused && !isOver.get()) {
                resumed.await(LOOK.toMillis(), TimeUnit.MILLISECONDS);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Queues data from the peer. */
    void take(byte[] bytes) {
        if (bytes.length == 0 || isOver.get()) {
            return;
        }
        received.add(bytes);
        int waiting = receivedBytes.addAndGet(bytes.length);
        if (waiting > TOO_MANY_BYTES) {
            sendEnd("the peer ignored a pause; %d bytes are queued".formatted(waiting), true);
        } else if (waiting > MANY_BYTES && askedToPause.compareAndSet(false, true)) {
            tunnel.sendAside(new Message(Message.PAUSE, id, NOTHING_MORE));
        }
    }

    void pause(boolean isWanted) {
        lock.lock();
        try {
            isPaused = isWanted;
            resumed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** The peer has closed the connection; the data that it sent before is still delivered. */
    void finish() {
        isOver.set(true);
        received.add(NOTHING_MORE);
    }

    boolean isOlderThan(Duration age) {
        return System.nanoTime() - begun > age.toNanos();
    }

    /** Closes the connection after EOF or an error on this side; pending data is sent first. */
    private void end(String reason) {
        sendEnd(reason, false);
    }

    private void sendEnd(String reason, boolean isAside) {
        if (isOver.compareAndSet(false, true)) {
            Message message = Message.of(Message.ERROR, id, reason);
            if (isAside) {
                tunnel.sendAside(message);
            } else {
                tunnel.send(message);
            }
        }
        close();
    }

    /** Closes immediately, without notifying the peer. */
    void close() {
        isOver.set(true);
        received.add(NOTHING_MORE);
        tunnel.forget(id);
        Socket end = socket;
        if (end != null) {
            try {
                end.close();
            } catch (IOException alreadyGone) {
                // a failure to close loses no data
            }
        }
    }
}
