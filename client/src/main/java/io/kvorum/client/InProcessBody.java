package io.kvorum.client;

import io.fabric8.kubernetes.client.http.AsyncBody;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers one response body to fabric8. {@link #pump} reads on its own virtual thread, one chunk per {@link #consume}; the other
 * methods are thread-safe.
 */
final class InProcessBody implements AsyncBody {
    private static final Logger LOG = LoggerFactory.getLogger(InProcessBody.class);
    private static final int PIECE_BYTES = 16 * 1024;

    private final InputStream source;
    private final Consumer<List<ByteBuffer>> sink;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Semaphore demand = new Semaphore(0);

    InProcessBody(InputStream source, Consumer<List<ByteBuffer>> sink) {
        this.source = source;
        this.sink = sink;
    }

    @Override
    public void consume() {
        demand.release();
    }

    @Override
    public CompletableFuture<Void> done() {
        return done;
    }

    @Override
    public void cancel() {
        if (done.cancel(false)) {
            demand.release();
            closeSource();
        }
    }

    /** Runs until the source ends, fails or is cancelled; {@link #cancel} stops a waiting pump. */
    void pump() {
        try (source) {
            while (!done.isDone()) {
                demand.acquire();
                int first = done.isDone() ? -1 : source.read();
                if (first < 0) {
                    done.complete(null);
                } else {
                    sink.consume(List.of(piece((byte) first)), this);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            done.completeExceptionally(e);
        } catch (Exception e) { // a consumer may throw anything; it is passed to the waiting caller
            done.completeExceptionally(e);
        }
    }

    /** Returns the available bytes. No buffer is held while a watch waits for its next event. */
    private ByteBuffer piece(byte first) throws IOException {
        byte[] piece = new byte[1 + Math.min(source.available(), PIECE_BYTES - 1)];
        piece[0] = first;
        int read = 1 + source.readNBytes(piece, 1, piece.length - 1);
        return ByteBuffer.wrap(piece, 0, read);
    }

    private void closeSource() {
        try {
            source.close();
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("failed to close a cancelled response");
        }
    }
}
