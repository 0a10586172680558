package io.kvorum.sql;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.sql.table.MetadataTables.Fact;
import io.kvorum.store.Fence;
import io.kvorum.store.StoreException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's table maintenance, run every second on a dedicated thread: expires keys, deletes compacted rows and releases their disk
 * space. The steps are small, so that client writes do not wait long.
 */
final class TableMaintenance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TableMaintenance.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final int KEYS_A_STEP = 50;
    private static final long WORRYING_LAG = 1_000_000;
    private static final Duration WARN_EVERY = Duration.ofHours(1);

    private final CompactionSweep sweep;
    private final FileShrinker shrinker;
    private final AlarmReset alarmReset;
    private final Writer writer;
    private final Election election;
    private final BackgroundTask task;
    /** This and the following fields are used only by the maintenance thread. */
    private @Nullable Fence known;

    private boolean isTidy = true;
    private long expiredAt = System.nanoTime() - PAUSE.toNanos();
    private long warnedAt = System.nanoTime() - WARN_EVERY.toNanos();

    TableMaintenance(
            CompactionSweep sweep, FileShrinker shrinker, AlarmReset alarmReset, Writer writer, Election election) {
        this.shrinker = shrinker;
        this.alarmReset = alarmReset;
        this.sweep = sweep;
        this.writer = writer;
        this.election = election;
        this.task = BackgroundTask.named("sql-maintenance")
                .after(PAUSE)
                .every(() -> isTidy ? PAUSE : CompactionSweep.PAUSE)
                .backoff(PAUSE, PAUSE)
                .expecting(StoreException.class)
                .uninterruptible()
                .build(this::tick);
    }

    void start() {
        task.start();
    }

    private void tick() {
        Fence fence = election.fence();
        if (fence != null && System.nanoTime() - expiredAt >= PAUSE.toNanos()) {
            expiredAt = System.nanoTime();
            expire(fence);
            alarmReset.check();
        }
        isTidy = fence == null || tidy(fence);
    }

    private void expire(Fence fence) {
        if (!fence.equals(known)) {
            timeForeignRows(fence);
            known = fence;
        }
        while (writer.write(turn -> turn.expire(fence, KEYS_A_STEP)) == KEYS_A_STEP) {
            task.progressed();
        }
    }

    private void timeForeignRows(Fence fence) {
        writer.write(turn -> {
            turn.rejectDeposed(fence);
            long timed = turn.facts().read(Fact.TIMED);
            if (timed < turn.newest()) {
                turn.facts().timeForeignRows(timed, turn.newest(), turn.nowMillis());
                turn.facts().write(Fact.TIMED, turn.newest());
            }
            return turn.newest();
        });
    }

    private boolean tidy(Fence fence) {
        long left = sweep.step(fence);
        if (left > WORRYING_LAG && System.nanoTime() - warnedAt > WARN_EVERY.toNanos()) {
            warnedAt = System.nanoTime();
            LOG.atWarn()
                    .addKeyValue("revisions", left)
                    .log("the database still contains much compacted history; deleting it incrementally");
        }
        return left == 0 && !shrinker.step();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
