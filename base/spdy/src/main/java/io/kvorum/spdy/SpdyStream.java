package io.kvorum.spdy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One SPDY stream. One thread sends data, a {@code StreamSink} receives the incoming data, and any thread may wait for the stream to
 * end.
 */
public final class SpdyStream {
    private final SpdyConnection connection;
    private final int id;
    private final StreamSink sink;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicBoolean over = new AtomicBoolean();

    SpdyStream(SpdyConnection connection, int id, StreamSink sink) {
        this.connection = connection;
        this.id = id;
        this.sink = sink;
    }

    public void send(byte[] bytes, int length) throws IOException {
        connection.data(id, bytes, length, false);
    }

    /** Half-closes the stream, so that the peer reads EOF. */
    public void finish() throws IOException {
        connection.data(id, new byte[0], 0, true);
    }

    void received(ByteBuf bytes) {
        if (!bytes.isReadable()) {
            return;
        }
        try {
            sink.accept(ByteBufUtil.getBytes(bytes));
        } catch (IOException nobodyReads) {
            over();
        }
    }

    void over() {
        if (over.compareAndSet(false, true)) {
            sink.end();
            ended.countDown();
        }
    }

    /** Returns true if the peer half-closed the stream within that time. */
    public boolean awaitEnd(long time, TimeUnit unit) throws InterruptedException {
        return ended.await(time, unit);
    }
}
