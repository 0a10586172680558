package io.kvorum.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.jspecify.annotations.Nullable;

/**
 * The body of one Jetty response, buffered into few frames. A flush or close returns before the bytes are sent, and the next write to
 * Jetty waits for them, so at most one buffer is in flight. Used by the thread that responds.
 */
final class ResponseBody extends OutputStream {
    private static final int BUFFER_BYTES = 16 * 1024;

    /**
     * The size of a large buffer. On a busy server, the previous write can take long to complete, and a watch that sent only one small
     * buffer per write would fall behind.
     */
    private static final int LARGE_BUFFER_BYTES = 256 * 1024;

    private final Response response;
    private final Callback callback;
    private final Semaphore largeBuffers;
    private final ClientRequest client;
    private byte[] buffer = new byte[512];
    private int filled;
    private boolean isClosed;
    private Callback.@Nullable Completable inFlight;
    private int inFlightBytes;
    /** The size of the caller's array while a write waits. */
    private int sourceBytes;

    private boolean isLastSent;

    /** @param largeBuffers shared by all responses; without a permit a response keeps to a small buffer */
    ResponseBody(Response response, Callback callback, Semaphore largeBuffers, ClientRequest client) {
        this.client = client;
        this.largeBuffers = largeBuffers;
        this.response = response;
        this.callback = callback;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, source.length);
        if (isClosed) {
            throw new IOException("the response has been closed");
        }
        sourceBytes = length;
        if (filled + length > capacity() && !tryEnlarge(filled + length)) {
            flush();
        }
        if (length > capacity()) {
            send(ByteBuffer.wrap(source, offset, length));
            awaitSent(); // the caller may reuse its array
        } else {
            makeSpace(filled + length);
            System.arraycopy(source, offset, buffer, filled, length);
            filled += length;
        }
        sourceBytes = 0;
    }

    @Override
    public void flush() throws IOException {
        if (isClosed || (filled == 0 && inFlight != null)) {
            return;
        }
        awaitSent();
        boolean wasLarge = isLarge();
        ByteBuffer bytes = ByteBuffer.wrap(wasLarge ? buffer : Arrays.copyOf(buffer, filled), 0, filled);
        filled = 0;
        if (wasLarge) {
            buffer = new byte[BUFFER_BYTES];
        }
        Callback.Completable sent = send(bytes);
        if (wasLarge) {
            sent.whenComplete((_, _) -> largeBuffers.release());
        }
    }

    private boolean isLarge() {
        return buffer.length == LARGE_BUFFER_BYTES;
    }

    private int capacity() {
        return isLarge() ? LARGE_BUFFER_BYTES : BUFFER_BYTES;
    }

    /** Takes a large buffer if a flush would have to wait. */
    private boolean tryEnlarge(int wanted) {
        boolean wouldWait = inFlight != null && !inFlight.isDone();
        if (!wouldWait || isLarge() || wanted > LARGE_BUFFER_BYTES || !largeBuffers.tryAcquire()) {
            return false;
        }
        buffer = Arrays.copyOf(buffer, LARGE_BUFFER_BYTES);
        return true;
    }

    /** Releases the permit of a large buffer that was not sent because of a failure. */
    void release() {
        if (isLarge()) {
            buffer = new byte[0];
            filled = 0;
            largeBuffers.release();
        }
    }

    @Override
    public void close() throws IOException {
        if (isClosed) {
            return;
        }
        try {
            if (isLarge()) {
                flush();
            }
        } finally {
            isClosed = true;
        }
        awaitSent();
        client.endStream();
        isLastSent = true;
        response.write(true, ByteBuffer.wrap(buffer, 0, filled), callback);
    }

    /** Resets the response after the flushed bytes have been sent. Does nothing if it is complete. */
    void abort(Throwable cause) {
        if (isLastSent) {
            return;
        }
        try {
            awaitSent();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        client.endStream();
        callback.failed(cause);
    }

    /** Enlarges the buffer in steps, because most responses and watch events are small and there may be a thousand watches. */
    private void makeSpace(int wanted) {
        if (wanted > buffer.length) {
            byte[] larger = new byte[Math.min(BUFFER_BYTES, Math.max(wanted, buffer.length * 4))];
            System.arraycopy(buffer, 0, larger, 0, filled);
            buffer = larger;
        }
    }

    private Callback.Completable send(ByteBuffer bytes) throws IOException {
        awaitSent();
        Callback.Completable sent = new Callback.Completable(InvocationType.NON_BLOCKING);
        inFlight = sent;
        inFlightBytes = bytes.remaining();
        response.write(false, bytes, sent);
        return sent;
    }

    /** Waits until the previous write has been sent. If the client does not read, {@link ClientConnection} ends the wait. */
    private void awaitSent() throws IOException {
        if (inFlight == null) {
            return;
        }
        if (inFlight.isDone()) {
            await(inFlight);
            return;
        }
        long heldBytes = (long) filled + inFlightBytes + sourceBytes;
        client.beginWait(heldBytes);
        try {
            await(inFlight);
        } finally {
            client.endWait(heldBytes);
        }
    }

    private static void await(Callback.Completable write) throws IOException {
        try {
            write.get();
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while sending a response");
        }
    }
}
