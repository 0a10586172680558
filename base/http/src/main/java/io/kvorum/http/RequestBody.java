package io.kvorum.http;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.BufferUtil;
import org.jspecify.annotations.Nullable;

/** The body of one Jetty request, which records when it waits for the client. Not thread-safe. */
final class RequestBody extends InputStream {
    /** The flow control window of an HTTP/2 stream. Jetty buffers this much of a body that the endpoint does not read. */
    static final int WINDOW_BYTES = 512 << 10;

    private final Request request;
    private final ClientRequest client;
    private ByteBuffer start = BufferUtil.EMPTY_BUFFER;
    private @Nullable InputStream rest;

    RequestBody(Request request, ClientRequest client) {
        this.request = request;
        this.client = client;
    }

    /** Returns the number of bytes that the client can make the server buffer. Call it once, before reading. */
    long maxBufferedBytes() {
        if (request.getConnectionMetaData().getHttpVersion() != HttpVersion.HTTP_2) {
            return 0;
        }
        if (request.getLength() > 0) {
            return Math.min(request.getLength(), WINDOW_BYTES);
        }
        // Only a read distinguishes a request without a body from one with a body of unknown length.
        Content.Chunk first = request.read();
        if (first == null) {
            return WINDOW_BYTES;
        }
        if (first.hasRemaining()) {
            start = ByteBuffer.wrap(BufferUtil.toArray(first.getByteBuffer()));
        }
        first.release();
        return first.isLast() ? start.remaining() : WINDOW_BYTES;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (start.hasRemaining()) {
            int count = Math.min(length, start.remaining());
            start.get(target, offset, count);
            return count;
        }
        client.beginWait(0);
        try {
            return rest().read(target, offset, length);
        } finally {
            client.endWait(0);
        }
    }

    @Override
    public void close() throws IOException {
        rest().close();
    }

    private InputStream rest() {
        if (rest == null) {
            rest = Request.asInputStream(request);
        }
        return rest;
    }
}
