package io.kvorum.engine.state;

import io.kvorum.backend.BackendException;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.storage.Table;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically reads the whole database file on a dedicated thread to detect corruption early. Reads one chunk per second, and holds a
 * view of the file for only one chunk.
 */
public final class Scrubber implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Scrubber.class);
    private static final long BYTES_A_PIECE = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final CurrentReplica currentReplica;
    private final Pauses pauses;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    /**
     * The pauses of the scrubber.
     *
     * @param between the pause between passes; startup reads the whole file anyway
     * @param after the pause after each chunk
     */
    public record Pauses(Duration between, Duration after) {
        public static final Pauses DEFAULT = new Pauses(Duration.ofHours(6), Duration.ofSeconds(1));
    }

    public Scrubber(CurrentReplica currentReplica, Pauses pauses) {
        this.currentReplica = currentReplica;
        this.pauses = pauses;
        this.thread = Thread.ofVirtual().name("store-scrubber").start(this::run);
    }

    private void run() {
        try {
            while (!closed.await(pauses.between().toMillis(), TimeUnit.MILLISECONDS)) {
                pass();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (BackendException.Corrupt e) {
            log.atDebug()
                    .setCause(e)
                    .log("the database scrub found corruption; the datastore is stopping"); // no need to continue
        }
    }

    private void pass() throws InterruptedException {
        long begun = System.nanoTime();
        for (Table table : Table.values()) {
            Bytes next = Bytes.EMPTY;
            while (next != null && closed.getCount() > 0) {
                next = piece(table, next);
                closed.await(pauses.after().toMillis(), TimeUnit.MILLISECONDS);
            }
        }
        log.atDebug()
                .addKeyValue("took", Duration.ofNanos(System.nanoTime() - begun))
                .log("the database scrub found no corruption");
    }

    private @Nullable Bytes piece(Table table, Bytes from) {
        try {
            return currentReplica.get().scrub(table, from, BYTES_A_PIECE, TIMEOUT);
        } catch (BackendException.Closed | BackendException.TooManyViews e) {
            return from; // the replica was replaced or is busy: retry
        }
    }

    @Override
    public void close() {
        closed.countDown();
        thread.interrupt();
    }
}
