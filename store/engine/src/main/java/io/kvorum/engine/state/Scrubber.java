package io.kvorum.engine.state;

import io.kvorum.backend.BackendException;
import io.kvorum.model.Bytes;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.storage.Table;
import java.time.Duration;
import java.util.List;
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

    private static final List<Table> TABLES = List.of(Table.values());

    private final CurrentReplica currentReplica;
    private final BackgroundTask task;

    /** The position of the next chunk. Used only by the task. */
    private int table;

    private Bytes from = Bytes.EMPTY;
    private boolean isPassComplete;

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
        this.task = BackgroundTask.named("store-scrubber")
                .after(pauses.between())
                .every(() -> isPassComplete ? pauses.between() : pauses.after())
                .backoff(pauses.after(), Duration.ofMinutes(1))
                .expecting(BackendException.class)
                .build(this::scrubChunk);
        task.start();
    }

    private void scrubChunk() {
        try {
            Bytes next = currentReplica.get().scrub(TABLES.get(table), from, BYTES_A_PIECE, TIMEOUT);
            from = next == null ? Bytes.EMPTY : next;
            table = next == null ? (table + 1) % TABLES.size() : table;
            isPassComplete = next == null && table == 0;
        } catch (BackendException.Corrupt e) {
            log.atDebug().setCause(e).log("the database scrub found corruption; the datastore is stopping");
            task.cancel();
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
