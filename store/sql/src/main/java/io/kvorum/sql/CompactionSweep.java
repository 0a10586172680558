package io.kvorum.sql;

import io.kvorum.sql.table.CompactedRows;
import io.kvorum.store.Fence;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Deletes compacted rows in small batches, so that client writes do not wait and the disk load stays even. Not thread-safe. */
final class CompactionSweep {
    /** The pause between two sweep steps. */
    static final Duration PAUSE = Duration.ofMillis(20);

    private static final int LEAST_ROWS = 20;
    /** The backlog is deleted in about this many steps, at the initial rate. */
    private static final int STEPS = 1500;

    private final Database database;
    private final Writer writer;
    private @Nullable CompactedRows rows;
    /** The number of deleted rows. */
    private int gone;

    CompactionSweep(Database database, Writer writer) {
        this.database = database;
        this.writer = writer;
    }

    /** @return the remaining work, in rows and changes; zero if there is none */
    long step(Fence fence) {
        CompactedRows now = rows;
        if (now == null) {
            now = database.read(CompactedRows::next);
            gone = 0;
            if (now.isEnd()) {
                return 0;
            }
            rows = now;
        }
        int from = gone;
        long left = now.left() + now.ids().size() - from;
        CompactedRows wanted = now;
        int most = Math.clamp(left / STEPS, LEAST_ROWS, Integer.MAX_VALUE);
        gone = writer.write(turn -> turn.sweep(fence, wanted, from, most));
        if (gone == now.ids().size()) {
            rows = null;
        }
        return Math.max(1, left);
    }
}
