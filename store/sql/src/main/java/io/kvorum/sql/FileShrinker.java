package io.kvorum.sql;

import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Releases the free pages of a SQLite file in small transactions, and counts the results. Only the maintenance thread runs steps. */
public final class FileShrinker {
    private static final Logger LOG = LoggerFactory.getLogger(FileShrinker.class);

    private final Writer writer;
    private final AtomicLong runs = new AtomicLong();
    private final AtomicLong reclaimedBytes = new AtomicLong();
    private long bytesOfRun;

    FileShrinker(Writer writer) {
        this.writer = writer;
    }

    /**
     * Releases some free pages in one transaction.
     *
     * @return whether there may be more pages to release
     */
    boolean step() {
        long bytes =
                writer.write(turn -> turn.table().dialect().shrink(turn.table().connection()));
        reclaimedBytes.addAndGet(bytes);
        bytesOfRun += bytes;
        if (bytes == 0 && bytesOfRun > 0) {
            runs.incrementAndGet();
            LOG.atInfo().addKeyValue("bytes", bytesOfRun).log("released free pages of the database");
            bytesOfRun = 0;
        }
        return bytes > 0;
    }

    /** The number of completed sequences of steps. */
    public long runs() {
        return runs.get();
    }

    public long reclaimedBytes() {
        return reclaimedBytes.get();
    }
}
