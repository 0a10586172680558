package io.kvorum.http;

import io.kvorum.model.task.Threads;
import java.nio.ByteBuffer;
import java.time.Duration;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;

/**
 * TLS connections that send the frames of many HTTP/2 streams in one record and system call. Jetty collects frames only while a write is
 * in progress, and a write to a socket with buffer space completes at once. To let Jetty collect frames, a busy connection reports a
 * write as complete only after the other runnable threads have run. No write is delayed on an idle connection.
 */
final class CoalescingTls extends SslConnectionFactory {
    /** A connection is busy if its writes are closer together than this. */
    private static final long BUSY_NANOS = Duration.ofMillis(1).toNanos();

    private static final int FULL_RECORD_BYTES = 16_000;

    CoalescingTls(SslContextFactory.Server factory, String nextProtocol) {
        super(factory, nextProtocol);
    }

    @Override
    protected SslConnection newSslConnection(Connector connector, EndPoint endPoint, SSLEngine engine) {
        return new SslConnection(
                connector.getByteBufferPool(),
                connector.getExecutor(),
                getSslContextFactory(),
                endPoint,
                engine,
                isDirectBuffersForEncryption(),
                isDirectBuffersForDecryption()) {
            @Override
            protected SslEndPoint newSslEndPoint() {
                return new SslEndPoint() {
                    private volatile long lastWriteNanos = System.nanoTime() - BUSY_NANOS;

                    @Override
                    public void write(Callback callback, ByteBuffer... buffers) {
                        long now = System.nanoTime();
                        Connection protocol = getConnection();
                        boolean isBusy = now - lastWriteNanos < BUSY_NANOS
                                && protocol instanceof HTTP2Connection
                                && BufferUtil.remaining(buffers) < FULL_RECORD_BYTES;
                        lastWriteNanos = now;
                        super.write(isBusy ? new Deferred(callback) : callback, buffers);
                    }
                };
            }
        };
    }

    private record Deferred(Callback callback) implements Callback, Runnable {
        @Override
        public void succeeded() {
            Threads.start("tls-flush", this);
        }

        @Override
        @SuppressWarnings("ThreadPriorityCheck") // only the size of the batch depends on it
        public void run() {
            Thread.yield();
            callback.succeeded();
        }

        @Override
        public void failed(Throwable cause) {
            callback.failed(cause);
        }

        @Override
        public InvocationType getInvocationType() {
            return callback.getInvocationType();
        }
    }
}
