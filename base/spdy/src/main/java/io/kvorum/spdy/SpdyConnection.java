package io.kvorum.spdy;

import io.kvorum.model.task.Threads;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.spdy.DefaultSpdyDataFrame;
import io.netty.handler.codec.spdy.DefaultSpdySynStreamFrame;
import io.netty.handler.codec.spdy.SpdyDataFrame;
import io.netty.handler.codec.spdy.SpdyFrameCodec;
import io.netty.handler.codec.spdy.SpdyPingFrame;
import io.netty.handler.codec.spdy.SpdyRstStreamFrame;
import io.netty.handler.codec.spdy.SpdyStreamFrame;
import io.netty.handler.codec.spdy.SpdySynStreamFrame;
import io.netty.handler.codec.spdy.SpdyVersion;
import io.netty.util.ReferenceCountUtil;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The client side of SPDY/3.1 as the container runtime's streaming server uses it, without flow control or priorities. Any thread may
 * open streams and send; one thread delivers received data to each stream's {@code StreamSink}. Unlike a WebSocket, a stream can be
 * half-closed, which signals the end of a command's input.
 */
public final class SpdyConnection implements AutoCloseable {
    private static final int WAITING_FRAMES = 64;

    private static final int CHUNK = 16 << 10;
    private static final byte LOWEST_PRIORITY = 7;

    private final InputStream in;
    private final OutputStream out;
    private final Closeable wire;
    /** Outgoing frames. Senders block when the queue is full because the server reads too slowly. */
    private final BlockingQueue<Object> waiting = new ArrayBlockingQueue<>(WAITING_FRAMES);

    private final Map<Integer, SpdyStream> streams = new ConcurrentHashMap<>();
    /** Streams must be opened in the order of their IDs. */
    private final ReentrantLock opening = new ReentrantLock();

    private int nextId = 1;
    private volatile boolean closed;

    private SpdyConnection(InputStream in, OutputStream out, Closeable wire) {
        this.in = in;
        this.out = out;
        this.wire = wire;
    }

    /**
     * Starts SPDY on an upgraded connection.
     *
     * @param wire closed with the connection; that must unblock reads and writes
     */
    public static SpdyConnection over(InputStream in, OutputStream out, Closeable wire) {
        var connection = new SpdyConnection(in, out, wire);
        Threads.start("spdy-reader", connection::readAll);
        Threads.start("spdy-writer", connection::writeAll);
        return connection;
    }

    /** Opens a stream. Header names must be in lower case. */
    public SpdyStream open(Map<String, String> headers, StreamSink sink) throws IOException {
        opening.lock();
        try {
            int id = nextId;
            nextId += 2;
            SpdyStream stream = new SpdyStream(this, id, sink);
            streams.put(id, stream);
            SpdySynStreamFrame frame = new DefaultSpdySynStreamFrame(id, 0, LOWEST_PRIORITY);
            headers.forEach((name, value) -> frame.headers().add(name, value));
            send(frame);
            if (closed) {
                stream.over();
            }
            return stream;
        } finally {
            opening.unlock();
        }
    }

    void data(int stream, byte[] bytes, int length, boolean last) throws IOException {
        send(new DefaultSpdyDataFrame(stream, Unpooled.copiedBuffer(bytes, 0, length)).setLast(last));
    }

    private void send(Object frame) throws IOException {
        try {
            while (!waiting.offer(frame, 1, TimeUnit.SECONDS)) {
                demandOpen();
            }
            demandOpen();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while sending", e);
        }
    }

    private void demandOpen() throws IOException {
        if (closed) {
            throw new IOException("the streaming server closed the connection");
        }
    }

    private void writeAll() {
        EmbeddedChannel encoder = new EmbeddedChannel(new SpdyFrameCodec(SpdyVersion.SPDY_3_1));
        try (out) {
            while (!closed) {
                Object frame = waiting.poll(1, TimeUnit.SECONDS);
                if (frame != null) {
                    encoder.writeOutbound(frame);
                    for (ByteBuf bytes = encoder.readOutbound(); bytes != null; bytes = encoder.readOutbound()) {
                        bytes.readBytes(out, bytes.readableBytes());
                        bytes.release();
                    }
                    out.flush();
                }
            }
        } catch (IOException gone) {
            close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            encoder.finishAndReleaseAll();
        }
    }

    private void readAll() {
        EmbeddedChannel decoder = new EmbeddedChannel(new SpdyFrameCodec(SpdyVersion.SPDY_3_1));
        byte[] chunk = new byte[CHUNK];
        try {
            for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
                decoder.writeInbound(Unpooled.copiedBuffer(chunk, 0, length));
                for (Object frame = decoder.readInbound(); frame != null; frame = decoder.readInbound()) {
                    try {
                        handle(frame);
                    } finally {
                        ReferenceCountUtil.release(frame);
                    }
                }
            }
        } catch (Exception gone) {
            // The connection broke, or Netty rejected a frame with an undeclared checked exception. The streams end
            // below.
        } finally {
            close();
            decoder.finishAndReleaseAll();
        }
    }

    private void handle(Object frame) {
        switch (frame) {
            case SpdyDataFrame data -> {
                SpdyStream stream = streams.get(data.streamId());
                if (stream != null) {
                    stream.received(data.content());
                }
                endIfLast(data);
            }
            case SpdyRstStreamFrame reset -> over(reset.streamId());
            case SpdyStreamFrame other -> endIfLast(other);
            // drop the reply if the queue is full: the traffic shows that the connection is alive
            case SpdyPingFrame ping when ping.id() % 2 == 0 -> waiting.offer(ping);
            default -> {}
        }
    }

    private void endIfLast(SpdyStreamFrame frame) {
        if (frame.isLast()) {
            over(frame.streamId());
        }
    }

    private void over(int id) {
        SpdyStream stream = streams.remove(id);
        if (stream != null) {
            stream.over();
        }
    }

    public boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        try {
            wire.close();
        } catch (IOException alreadyGone) {
            // already closed
        }
        streams.values().forEach(SpdyStream::over);
        streams.clear();
    }
}
